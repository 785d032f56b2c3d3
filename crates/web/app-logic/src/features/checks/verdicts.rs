//! Localized descriptions of checker results. Every match is exhaustive, so that a new variant
//! without a description fails to compile.

use i18n::{Key, key, message};
use types::{
    id::{PeerId, RegionId, StoreId},
    quorum::is_majority,
    raft::{LogIndex, LogPosition, Role},
    store::Region,
    verdict::{HistoryOp, HistoryVerdict, Invariant, TraceEvent, Violation},
};

use crate::text::{Arg, Message, facts, format::display_value, variants};

/// The locale key of an invariant's name. The Fluent attribute `rule` of that key defines the
/// invariant.
#[must_use]
pub const fn invariant_key(invariant: Invariant) -> Key {
    match invariant {
        Invariant::ElectionSafety => key!("invariant-election-safety"),
        Invariant::LeaderAppendOnly => key!("invariant-leader-append-only"),
        Invariant::LogMatching => key!("invariant-log-matching"),
        Invariant::LeaderCompleteness => key!("invariant-leader-completeness"),
        Invariant::StateMachineSafety => key!("invariant-state-machine-safety"),
        Invariant::CommittedOnQuorum => key!("invariant-committed-on-quorum"),
        Invariant::CommittedImmutable => key!("invariant-committed-immutable"),
        Invariant::Monotonic => key!("invariant-monotonic"),
        Invariant::OneVotePerTerm => key!("invariant-one-vote-per-term"),
        Invariant::Order => key!("invariant-order"),
        Invariant::CurrentTermCommit => key!("invariant-current-term-commit"),
        Invariant::PersistBeforePromise => key!("invariant-persist-before-promise"),
        Invariant::Membership => key!("invariant-membership"),
        Invariant::ReadSafety => key!("invariant-read-safety"),
        Invariant::Progress => key!("invariant-progress"),
        Invariant::Linearizable => key!("invariant-linearizable"),
        Invariant::Liveness => key!("invariant-liveness"),
        Invariant::ElectedByQuorum => key!("invariant-elected-by-quorum"),
        Invariant::MembershipAgreement => key!("invariant-membership-agreement"),
        Invariant::DisjointRanges => key!("invariant-ranges-apart"),
        Invariant::EpochConsistency => key!("invariant-epoch-names-shape"),
        Invariant::SplitCoverage => key!("invariant-split-tiles"),
        Invariant::RemovalPermanent => key!("invariant-gone-for-good"),
        Invariant::KeyCoverage => key!("invariant-keys-tiled"),
        Invariant::ServedInRange => key!("invariant-served-in-range"),
        Invariant::EpochChecked => key!("invariant-epoch-checked"),
        Invariant::StaleSplit => key!("invariant-split-too-late"),
        Invariant::AtomicSnapshot => key!("invariant-install-whole"),
        Invariant::DataInRange => key!("invariant-data-in-range"),
        Invariant::PeerCleanup => key!("invariant-leavers-gone"),
        Invariant::MonotonicRoutes => key!("invariant-routes-forward"),
        Invariant::AtomicBatch => key!("invariant-batch-whole"),
        Invariant::DataPreserved => key!("invariant-pairs-conserved"),
        Invariant::MergeSafety => key!("invariant-merge-safety"),
    }
}

/// Describes an invariant violation. `holders` is `(voters that had persisted the entry, all
/// voters)`. `other` is the second leader, if two were elected in the same term.
#[must_use]
pub fn describe_violation(
    violation: &Violation,
    holders: Option<(usize, usize)>,
    other: Option<StoreId>,
) -> Message {
    let with_index = violation.index > LogIndex::ZERO;
    let minority = holders.filter(|(holders, voters)| !is_majority(*holders, *voters));
    let key = match violation.invariant {
        Invariant::ElectionSafety if other.is_some() => key!("broke-two-leaders"),
        Invariant::ElectionSafety => key!("broke-leader"),
        Invariant::ElectedByQuorum => key!("broke-no-majority"),
        Invariant::Membership if with_index => key!("broke-change"),
        Invariant::Membership => key!("broke-non-voter"),
        Invariant::MembershipAgreement => key!("broke-members"),
        Invariant::OneVotePerTerm => key!("broke-vote"),
        Invariant::PersistBeforePromise => key!("broke-promise"),
        Invariant::LeaderAppendOnly if with_index => key!("broke-own-log"),
        Invariant::LogMatching if with_index => key!("broke-log"),
        Invariant::LeaderCompleteness if with_index => key!("broke-lacks"),
        Invariant::StateMachineSafety if with_index => key!("broke-data"),
        Invariant::CommittedOnQuorum if minority.is_some() => key!("broke-quorum"),
        Invariant::CommittedOnQuorum if with_index => key!("broke-early"),
        Invariant::CommittedImmutable if with_index => key!("broke-committed"),
        Invariant::CurrentTermCommit if with_index => key!("broke-old-term"),
        Invariant::Monotonic if with_index => key!("broke-monotonic"),
        Invariant::Order if with_index => key!("broke-order"),
        Invariant::ReadSafety => key!("broke-read"),
        Invariant::Progress => key!("broke-progress"),
        Invariant::EpochConsistency => key!("broke-epoch"),
        Invariant::RemovalPermanent => key!("broke-peer-id"),
        Invariant::ServedInRange => key!("broke-range"),
        Invariant::EpochChecked => key!("broke-old-epoch"),
        _ if with_index => key!("broke-at-entry"),
        // A check of a reply does not know its region.
        _ if violation.region == RegionId::ZERO => key!("broke-rule"),
        _ => key!("broke-in-region"),
    };
    let (holders, voters) = minority.unwrap_or_default();
    let other = other.map(|other| other.to_string());
    message!(
        facts::with_term(Message::new(key), violation.term),
        store = violation.store.to_string(),
        other = other.unwrap_or_default(),
        index = violation.index.to_string(),
        region = violation.region.to_string(),
        holders,
        voters = voters.to_string()
    )
}

/// The untranslated identifier of a linearizability verdict.
#[must_use]
pub const fn history_verdict_name(verdict: &HistoryVerdict) -> &'static str {
    match verdict {
        HistoryVerdict::Linearizable => "yes",
        HistoryVerdict::Undecided { .. } => "undecided",
        HistoryVerdict::Broken(_) => "no",
        HistoryVerdict::Unchecked => "unwatched",
    }
}

/// Formats an operation and its reply in a language-independent notation.
#[must_use]
pub fn format_operation(placed: &HistoryOp) -> String {
    let command = variants::command_text(&placed.command);
    match &placed.result {
        Some(result) => match format_command_result(result) {
            text if text.is_empty() => command,
            text => format!("{command} → {text}"),
        },
        None => command,
    }
}

fn format_command_result(result: &types::store::CommandResult) -> String {
    use types::store::CommandResult as Result;
    let value = |value: &Option<bytes::Bytes>| match value {
        Some(value) => display_value(value),
        None => "∅".to_owned(),
    };
    match result {
        Result::Put | Result::Delete | Result::Append | Result::Scan { .. } | Result::Batch => {
            String::new()
        }
        Result::Get { value: found } => value(found),
        Result::CompareAndSet { found, .. } => value(found),
    }
}

/// Describes one event of a trace.
#[must_use]
pub fn describe_trace_event(seen: &TraceEvent, region: &Region) -> Message {
    let name = |peer: &PeerId| facts::peer_name(&region.peers, *peer);
    let with_peer = |key, peer: &PeerId| message!(key, store = name(peer));
    let with_index = |key, index: String| message!(key, index);
    match seen {
        TraceEvent::Started(term, last) => {
            facts::with_term(with_index(key!("seen-started"), format_position(*last)), *term)
        }
        TraceEvent::Down => message!("seen-down"),
        TraceEvent::Term(term) => facts::with_term(message!("fact-term-changed"), *term),
        TraceEvent::Role(role, term) => facts::with_term(Message::new(role_key(*role)), *term),
        TraceEvent::Voted(peer, term) => {
            facts::with_term(with_peer(key!("seen-voted"), peer), *term)
        }
        TraceEvent::Refused(peer, term) => {
            facts::with_term(with_peer(key!("seen-refused"), peer), *term)
        }
        TraceEvent::Counted(peer, true) => with_peer(key!("seen-counted-yes"), peer),
        TraceEvent::Counted(peer, false) => with_peer(key!("seen-counted-no"), peer),
        TraceEvent::Appended(last) => with_index(key!("seen-appended"), format_position(*last)),
        TraceEvent::ConflictsDeleted(from) => {
            with_index(key!("fact-conflicts-deleted"), from.to_string())
        }
        TraceEvent::Durable(to) => with_index(key!("fact-durable"), to.to_string()),
        TraceEvent::Committed(to) => with_index(key!("seen-committed"), to.to_string()),
        TraceEvent::Applied(to) => with_index(key!("fact-applied"), to.to_string()),
        TraceEvent::Flushed(to) => with_index(key!("fact-flushed"), to.to_string()),
        TraceEvent::Progressed(peer, matched, next) => {
            message!(
                with_peer(key!("fact-progressed"), peer),
                matched = matched.to_string(),
                next = next.to_string()
            )
        }
        TraceEvent::Membership(voters, is_joint) => {
            let key =
                if *is_joint { key!("seen-membership-joint") } else { key!("seen-membership") };
            message!(key, voters = Arg::Count(u64::from(*voters)))
        }
        TraceEvent::SnapshotMade(peer, last) => {
            message!(with_peer(key!("fact-snapshot-sent"), peer), index = format_position(*last))
        }
        TraceEvent::SnapshotRestored(last) => {
            with_index(key!("fact-snapshot-restored"), format_position(*last))
        }
        TraceEvent::Compacted(to) => with_index(key!("fact-compacted"), format_position(*to)),
        TraceEvent::TransferStarted(peer) => with_peer(key!("fact-transfer-started"), peer),
        TraceEvent::TransferEnded(peer) => with_peer(key!("seen-transfer-ended"), peer),
        TraceEvent::ReadAsked(peer, _) => with_peer(key!("seen-read-asked"), peer),
        TraceEvent::ReadConfirmed(peer, _, index) => {
            message!(with_peer(key!("seen-read-confirmed"), peer), index = index.to_string())
        }
        TraceEvent::Disk(term, vote, last) => {
            let term = term.map(|term| facts::with_term(message!("seen-disk-term"), term));
            let vote = vote.as_ref().map(|peer| with_peer(key!("seen-disk-vote"), peer));
            let last = last.map(|last| with_index(key!("seen-disk-log"), last.to_string()));
            let parts = [term, vote, last].into_iter().flatten();
            message!("seen-disk", what = Arg::join(key!("list-comma"), parts))
        }
        TraceEvent::Sent(kind, to, term, index) => {
            message!(
                facts::with_term(with_peer(key!("seen-sent"), to), *term),
                kind = Message::new(variants::message_key(*kind)),
                index = index.to_string()
            )
        }
    }
}

fn format_position(at: LogPosition) -> String {
    format!("{} ({})", at.index, at.term)
}

const fn role_key(role: Role) -> Key {
    match role {
        Role::Leader => key!("fact-leads"),
        Role::Candidate => key!("seen-candidate"),
        Role::PreCandidate => key!("seen-pre-candidate"),
        Role::Follower => key!("seen-follower"),
    }
}

#[cfg(test)]
mod tests {
    use types::{id::RegionId, raft::Term, verdict::Moment};

    use super::*;
    use crate::{
        features::settings::appearance::Lang,
        fixtures::frame,
        text::{english, locale},
    };

    fn make_violation(invariant: Invariant, index: u64) -> Violation {
        Violation {
            invariant,
            store: StoreId::new(2),
            region: RegionId::new(1),
            term: Term::new(6),
            index: LogIndex::new(index),
            moment: Moment::default(),
            message: String::new(),
            trace: Vec::new(),
        }
    }

    #[test]
    fn violation_text_includes_stores_and_counts() {
        let texts = english();
        let translate = |invariant, index, holders, other| {
            texts.translate(&describe_violation(&make_violation(invariant, index), holders, other))
        };
        let quorum = |holders| translate(Invariant::CommittedOnQuorum, 7, holders, None);
        assert_eq!(quorum(Some((1, 3))), "S2 committed entry 7, but only 1 of 3 disks has it.");
        assert_eq!(quorum(Some((2, 4))), "S2 committed entry 7, but only 2 of 4 disks have it.");
        // A majority has the entry, so the counts would not explain the violation.
        assert_eq!(quorum(Some((2, 3))), "S2 committed entry 7 too early.");
        assert_eq!(
            translate(Invariant::ElectionSafety, 0, None, Some(StoreId::new(1))),
            "S2 and S1 both became leader in term 6."
        );
        assert_eq!(translate(Invariant::KeyCoverage, 0, None, None), "S2 violated a rule in R1.");
    }

    #[test]
    fn every_invariant_has_text_in_both_languages() {
        for lang in [Lang::En, Lang::Zh] {
            let texts = locale(lang);
            for invariant in Invariant::ALL {
                for index in [0, 7] {
                    let text = texts.translate(&describe_violation(
                        &make_violation(invariant, index),
                        None,
                        None,
                    ));
                    let is_complete = text.contains("S2") && !text.contains("  ");
                    assert!(is_complete && !text.contains("entry 0"), "{invariant}: {text}");
                }
            }
        }
    }

    #[test]
    fn disk_write_text_is_fully_localized() {
        let seen =
            TraceEvent::Disk(Some(Term::new(6)), Some(PeerId::new(12)), Some(LogIndex::new(7)));
        let translate =
            |lang| locale(lang).translate(&describe_trace_event(&seen, &frame(1).region));
        assert_eq!(translate(Lang::En), "wrote to its disk: term 6, vote for S2, log up to 7");
        assert_eq!(translate(Lang::Zh), "写入磁盘：任期 6，投给 S2 的票，日志到 7");
    }
}
