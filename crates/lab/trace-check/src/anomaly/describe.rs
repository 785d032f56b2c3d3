//! The messages that describe an [`Anomaly`].

use i18n::{Key, Message, key, message};

use super::Anomaly;

/// Replaces the advice if the trace shows only the effect of a mistake, such as two servers that
/// disagree or a wrong response to a client.
pub(crate) const UNKNOWN_CAUSE: Key = key!("advice-unknown-cause");
/// The summary and the rule for a snapshot that overtakes other deliveries, or is overtaken.
pub(crate) const MISORDERED_SNAPSHOT: (Key, Key) =
    (key!("summary-misordered-snapshot"), key!("advice-snapshot-in-order"));

/// Returns the key of the advice that replaces `advice` in TinyKV. Its Raft has no locks,
/// goroutines or RPC replies, and the store persists its state.
pub(crate) fn tinykv_advice(advice: Key) -> Key {
    match advice.as_str() {
        "advice-count-votes" => key!("advice-tinykv-count-votes"),
        "advice-keep-vote" => key!("advice-tinykv-keep-vote"),
        "advice-check-vote" => key!("advice-tinykv-check-vote"),
        "advice-step-down" => key!("advice-tinykv-step-down"),
        "advice-check-role" => key!("advice-tinykv-check-role"),
        "advice-copy-entries" => key!("advice-tinykv-copy-entries"),
        "advice-drop-stale-term" => key!("advice-tinykv-drop-stale-term"),
        "advice-skip-stale-snapshot" => key!("advice-tinykv-skip-stale-snapshot"),
        "advice-restore-term" | "advice-restore-vote" => key!("advice-tinykv-restore-hard-state"),
        "advice-restore-log" => key!("advice-tinykv-restore-log"),
        "advice-restore-applied" => key!("advice-store-start-at-applied"),
        "advice-save-first" | "advice-save-and-restore" => key!("advice-save-ready"),
        "advice-apply-once" => key!("advice-store-apply-once"),
        _ => advice,
    }
}

impl Anomaly {
    /// Describes this violation. The caller adds the two servers as `$server` and `$other`.
    #[rustfmt::skip]
    pub(crate) fn title(self, name: impl Fn(usize) -> String) -> Message {
        match self {
            Self::TwoLeaders { term } => message!("rule-two-leaders", term),
            Self::VotedTwice { term, to, then } =>
                message!("rule-voted-twice", term, first = name(to), second = name(then)),
            Self::LeadsOnOthersVotes { term, to } =>
                message!("rule-leader-voted-for-other", term, candidate = name(to)),
            Self::VotedForOlderLog { own, candidate } => message!(
                "rule-older-log", own_term = own.0, own_index = own.1,
                term = candidate.0, index = candidate.1),
            Self::LeaderChangedLog { term, index } =>
                message!("rule-leader-changed-log", term, index),
            Self::TermBeginsTwice { term, at } =>
                message!("rule-term-begins-twice", term, first = at.0, second = at.1),
            Self::LeaderLacksCommitted { term, index, leader, before } => message!(
                "rule-lacks-committed", leader = name(leader), term, index, by = name(before)),
            Self::CommittedTwice { index, terms } =>
                message!("rule-committed-twice", index, first = terms.0, second = terms.1),
            Self::CommittedReplaced { index, terms } =>
                message!("rule-committed-replaced", index, first = terms.0, second = terms.1),
            Self::CommittedLost { index } => message!("rule-committed-lost", index),
            Self::OthersCommittedLost { index, by } =>
                message!("rule-others-lost", index, by = name(by)),
            Self::OldTermCommitted { term, index, of } =>
                message!("rule-commit-in-old-term", term, index, of),
            Self::TermDecreased { from, to } => message!("rule-term-decreased", from, to),
            Self::CommitDecreased { from, to } => message!("rule-commit-decreased", from, to),
            Self::CommitBeyondLog { commit, last } => message!("rule-beyond-log", commit, last),
            Self::AppliedBeyondCommit { applied, commit } =>
                message!("rule-applied-beyond", applied, commit),
            Self::LeadsWithoutVotes { term, votes, size } =>
                message!("rule-too-few-votes", term, votes, size),
            Self::StaysLeader { from, term } => message!("rule-stays-leader", from, term),
            Self::SendsWithoutLeading { term } => message!("rule-sends-without-leading", term),
            Self::SentNewerEntry { term, of } => message!("rule-sent-newer", term, of),
            Self::CommittedByFew { index, holders, size } =>
                message!("rule-commit-without-quorum", index, holders, size),
            Self::CommittedAfterOldAnswer { index, holders, size, of } =>
                message!("rule-stale-response", index, holders, size, of),
            Self::OutdatedAnswer { term, of } => message!("rule-outdated-response", term, of),
            Self::TimerRestarted { term } => message!("rule-timer-restarted", term),
            Self::VoteUnsaved { term, to } =>
                message!("rule-vote-unsaved", term, candidate = name(to)),
            Self::EntryUnsaved { index, term } => message!("rule-entry-unsaved", index, term),
            Self::TermNotSaved { from, to } => message!("rule-term-not-saved", from, to),
            Self::LeadsWithoutRegion { term } => message!("rule-without-region", term),
            Self::TermNotRestored { from, to } => message!("rule-term-not-restored", from, to),
            Self::VoteNotSaved { term, to } =>
                message!("rule-vote-not-saved", term, candidate = name(to)),
            Self::VoteNotRestored { term, to } =>
                message!("rule-vote-not-restored", term, candidate = name(to)),
            Self::EntryNotSaved { index, term } => message!("rule-entry-not-saved", index, term),
            Self::EntryNotRestored { index, term } =>
                message!("rule-entry-not-restored", index, term),
            Self::AppliedNotRestored { applied, reached } =>
                message!("rule-applied-not-restored", applied, reached),
            Self::AppliedAgain { index, last } => message!("rule-applied-again", index, last),
            Self::AppliedGap { index, next } => message!("rule-applied-gap", index, next),
            Self::AppliedAfterSnapshot { index, snapshot } =>
                message!("rule-applied-after-snapshot", index, snapshot),
            Self::AppliedBeforeSnapshot { index, snapshot } =>
                message!("rule-applied-before-snapshot", index, snapshot),
            Self::OldSnapshot { index, commit } => message!("rule-stale-snapshot", index, commit),
            Self::CommandsDiffer { index } => message!("rule-commands-mismatch", index),
            Self::Store(violation) => violation.title(),
        }
    }

    /// Returns two message keys: a generic summary of this kind of violation, and the rule that it
    /// breaks.
    #[expect(clippy::too_many_lines, reason = "a table with one row for each anomaly")]
    pub(crate) const fn summary_keys(self) -> (Key, Key) {
        match self {
            Self::TwoLeaders { .. } => (key!("summary-two-leaders"), UNKNOWN_CAUSE),
            Self::VotedTwice { .. } => (key!("summary-voted-twice"), key!("advice-keep-vote")),
            Self::LeadsOnOthersVotes { .. } => {
                (key!("summary-leader-voted-for-other"), key!("advice-count-votes"))
            }
            Self::LeadsWithoutVotes { .. } => {
                (key!("summary-too-few-votes"), key!("advice-count-votes"))
            }
            Self::LeadsWithoutRegion { .. } => {
                (key!("summary-without-region"), key!("advice-only-members-campaign"))
            }
            Self::StaysLeader { .. } => (key!("summary-stays-leader"), key!("advice-step-down")),
            Self::SendsWithoutLeading { .. } => {
                (key!("summary-sends-without-leading"), key!("advice-check-role"))
            }
            Self::SentNewerEntry { .. } => {
                (key!("summary-sent-newer"), key!("advice-copy-entries"))
            }
            Self::VotedForOlderLog { .. } => {
                (key!("summary-older-log"), key!("advice-compare-logs"))
            }
            Self::LeaderLacksCommitted { .. } => (key!("summary-lacks-committed"), UNKNOWN_CAUSE),
            Self::LeaderChangedLog { .. } => {
                (key!("summary-leader-changed-log"), key!("advice-leader-appends"))
            }
            Self::TermBeginsTwice { .. } => (key!("summary-term-begins-twice"), UNKNOWN_CAUSE),
            Self::CommittedTwice { .. } => (key!("summary-committed-twice"), UNKNOWN_CAUSE),
            Self::CommittedReplaced { .. }
            | Self::CommittedLost { .. }
            | Self::OthersCommittedLost { .. } => {
                (key!("summary-committed-lost"), key!("advice-truncate-conflicts"))
            }
            Self::CommittedByFew { .. } | Self::CommittedAfterOldAnswer { .. } => {
                (key!("summary-commit-without-quorum"), key!("advice-count-copies"))
            }
            Self::OutdatedAnswer { .. } => {
                (key!("summary-stale-response"), key!("advice-count-new-responds"))
            }
            Self::TimerRestarted { .. } => {
                (key!("summary-timer-restarted"), key!("advice-restart-for-votes"))
            }
            Self::OldTermCommitted { .. } => {
                (key!("summary-commit-in-old-term"), key!("advice-count-own-term"))
            }
            Self::TermDecreased { .. } => {
                (key!("summary-term-decreased"), key!("advice-drop-stale-term"))
            }
            Self::OldSnapshot { .. } => {
                (key!("summary-stale-snapshot"), key!("advice-skip-stale-snapshot"))
            }
            Self::CommitDecreased { .. } => {
                (key!("summary-commit-decreased"), key!("advice-take-larger"))
            }
            Self::CommitBeyondLog { .. } => {
                (key!("summary-beyond-log"), key!("advice-commit-proved"))
            }
            Self::AppliedBeyondCommit { .. } => {
                (key!("summary-applied-early"), key!("advice-apply-committed"))
            }
            Self::VoteUnsaved { .. } => (key!("summary-vote-unsaved"), key!("advice-save-first")),
            Self::EntryUnsaved { .. } => (key!("summary-entry-unsaved"), key!("advice-save-first")),
            Self::TermNotSaved { .. } => {
                (key!("summary-term-not-saved"), key!("advice-save-and-restore"))
            }
            Self::TermNotRestored { .. } => {
                (key!("summary-term-not-restored"), key!("advice-restore-term"))
            }
            Self::VoteNotSaved { .. } => {
                (key!("summary-vote-not-saved"), key!("advice-save-and-restore"))
            }
            Self::VoteNotRestored { .. } => {
                (key!("summary-vote-not-restored"), key!("advice-restore-vote"))
            }
            Self::EntryNotSaved { .. } => {
                (key!("summary-entry-not-saved"), key!("advice-save-and-restore"))
            }
            Self::EntryNotRestored { .. } => {
                (key!("summary-entry-not-restored"), key!("advice-restore-log"))
            }
            Self::AppliedNotRestored { .. } => {
                (key!("summary-applied-reset"), key!("advice-restore-applied"))
            }
            Self::AppliedAgain { .. } => (key!("summary-applied-again"), key!("advice-apply-once")),
            Self::AppliedGap { .. } => (key!("summary-applied-gap"), key!("advice-apply-once")),
            Self::AppliedAfterSnapshot { .. } | Self::AppliedBeforeSnapshot { .. } => {
                MISORDERED_SNAPSHOT
            }
            Self::CommandsDiffer { .. } => (key!("summary-commands-mismatch"), UNKNOWN_CAUSE),
            Self::Store(violation) => violation.summary_keys(),
        }
    }
}

#[cfg(test)]
mod tests {
    use i18n::Lang;

    use super::*;
    use crate::locale;

    #[test]
    fn tinykv_advice_never_mentions_locks_or_goroutines() {
        let file = include_str!("../../../locales/checker.en.ftl");
        let keys = file.lines().filter_map(|line| line.split(" = ").next());
        let locale = locale(Lang::En);
        for key in keys.filter(|key| key.starts_with(concat!("advice", "-"))) {
            let text = locale.t(tinykv_advice(Key::unchecked(key)));
            let words = [" lock", "critical section", "goroutine"];
            assert!(!words.iter().any(|word| text.contains(word)), "{text}");
        }
    }
}
