//! The messages that describe an [`Anomaly`].

use i18n::Message;

use super::Anomaly;
use crate::text::message;

/// Replaces the advice if the trace shows only the effect of a mistake, such as two servers that
/// disagree or a wrong response to a client.
pub(crate) const UNKNOWN_CAUSE: &str = "advice-unknown-cause";

/// Returns the key of the advice that replaces `advice` in TinyKV. Its Raft has no locks,
/// goroutines or RPC replies, and the store persists its state.
pub(crate) fn tinykv_advice(advice: &'static str) -> &'static str {
    match advice {
        "advice-count-votes" => "advice-tinykv-count-votes",
        "advice-keep-vote" => "advice-tinykv-keep-vote",
        "advice-check-vote" => "advice-tinykv-check-vote",
        "advice-step-down" => "advice-tinykv-step-down",
        "advice-check-role" => "advice-tinykv-check-role",
        "advice-copy-entries" => "advice-tinykv-copy-entries",
        "advice-drop-stale-term" => "advice-tinykv-drop-stale-term",
        "advice-skip-stale-snapshot" => "advice-tinykv-skip-stale-snapshot",
        "advice-restore-term" | "advice-restore-vote" => "advice-tinykv-restore-hard-state",
        "advice-restore-log" => "advice-tinykv-restore-log",
        "advice-restore-applied" => "advice-store-start-at-applied",
        "advice-save-first" | "advice-save-and-restore" => "advice-save-ready",
        "advice-apply-once" | "advice-snapshot-in-order" => "advice-store-apply-once",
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
    pub(crate) const fn summary_keys(self) -> (&'static str, &'static str) {
        match self {
            Self::TwoLeaders { .. } => ("summary-two-leaders", UNKNOWN_CAUSE),
            Self::VotedTwice { .. } => ("summary-voted-twice", "advice-keep-vote"),
            Self::LeadsOnOthersVotes { .. } => {
                ("summary-leader-voted-for-other", "advice-count-votes")
            }
            Self::LeadsWithoutVotes { .. } => ("summary-too-few-votes", "advice-count-votes"),
            Self::LeadsWithoutRegion { .. } => {
                ("summary-without-region", "advice-only-members-campaign")
            }
            Self::StaysLeader { .. } => ("summary-stays-leader", "advice-step-down"),
            Self::SendsWithoutLeading { .. } => {
                ("summary-sends-without-leading", "advice-check-role")
            }
            Self::SentNewerEntry { .. } => ("summary-sent-newer", "advice-copy-entries"),
            Self::VotedForOlderLog { .. } => ("summary-older-log", "advice-compare-logs"),
            Self::LeaderLacksCommitted { .. } => ("summary-lacks-committed", UNKNOWN_CAUSE),
            Self::LeaderChangedLog { .. } => {
                ("summary-leader-changed-log", "advice-leader-appends")
            }
            Self::TermBeginsTwice { .. } => ("summary-term-begins-twice", UNKNOWN_CAUSE),
            Self::CommittedTwice { .. } => ("summary-committed-twice", UNKNOWN_CAUSE),
            Self::CommittedReplaced { .. }
            | Self::CommittedLost { .. }
            | Self::OthersCommittedLost { .. } => {
                ("summary-committed-lost", "advice-truncate-conflicts")
            }
            Self::CommittedByFew { .. } | Self::CommittedAfterOldAnswer { .. } => {
                ("summary-commit-without-quorum", "advice-count-copies")
            }
            Self::OutdatedAnswer { .. } => ("summary-stale-response", "advice-count-new-responds"),
            Self::TimerRestarted { .. } => ("summary-timer-restarted", "advice-restart-for-votes"),
            Self::OldTermCommitted { .. } => {
                ("summary-commit-in-old-term", "advice-count-own-term")
            }
            Self::TermDecreased { .. } => ("summary-term-decreased", "advice-drop-stale-term"),
            Self::OldSnapshot { .. } => ("summary-stale-snapshot", "advice-skip-stale-snapshot"),
            Self::CommitDecreased { .. } => ("summary-commit-decreased", "advice-take-larger"),
            Self::CommitBeyondLog { .. } => ("summary-beyond-log", "advice-commit-proved"),
            Self::AppliedBeyondCommit { .. } => ("summary-applied-early", "advice-apply-committed"),
            Self::VoteUnsaved { .. } => ("summary-vote-unsaved", "advice-save-first"),
            Self::EntryUnsaved { .. } => ("summary-entry-unsaved", "advice-save-first"),
            Self::TermNotSaved { .. } => ("summary-term-not-saved", "advice-save-and-restore"),
            Self::TermNotRestored { .. } => ("summary-term-not-restored", "advice-restore-term"),
            Self::VoteNotSaved { .. } => ("summary-vote-not-saved", "advice-save-and-restore"),
            Self::VoteNotRestored { .. } => ("summary-vote-not-restored", "advice-restore-vote"),
            Self::EntryNotSaved { .. } => ("summary-entry-not-saved", "advice-save-and-restore"),
            Self::EntryNotRestored { .. } => ("summary-entry-not-restored", "advice-restore-log"),
            Self::AppliedNotRestored { .. } => ("summary-applied-reset", "advice-restore-applied"),
            Self::AppliedAgain { .. } => ("summary-applied-again", "advice-apply-once"),
            Self::AppliedGap { .. } => ("summary-applied-gap", "advice-apply-once"),
            Self::AppliedAfterSnapshot { .. } => {
                ("summary-applied-after-snapshot", "advice-apply-snapshot")
            }
            Self::AppliedBeforeSnapshot { .. } => {
                ("summary-applied-before-snapshot", "advice-snapshot-in-order")
            }
            Self::CommandsDiffer { .. } => ("summary-commands-mismatch", UNKNOWN_CAUSE),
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
        let file = include_str!("../../../../../www/locales/checker.en.ftl");
        let keys = file.lines().filter_map(|line| line.split(" = ").next());
        let locale = locale(Lang::En);
        for key in keys.filter(|key| key.starts_with(concat!("advice", "-"))) {
            let text = locale.t(tinykv_advice(key));
            let words = [" lock", "critical section", "goroutine"];
            assert!(!words.iter().any(|word| text.contains(word)), "{text}");
        }
    }
}
