//! Localized descriptions of facts, the events that stores report.

use frames::{FactFrame, Frame};
use i18n::{Key, key, message};
use types::{
    id::PeerId,
    raft::{
        AppendRefusal, CommitEvidence, ConfState, EntryBrief, JointCount, LogIndex, ProgressKind,
        RaftFact, ReadEvidence, Role, RoleReason, Term, TransferEnd, TransferReason, VoteVerdict,
    },
    store::{PeerMeta, Region},
    time::{ClockRate, US_PER_MS},
    view::{CrashMoment, FactBody, RegionChange},
};

use crate::text::{
    Message,
    format::{display_bounds, format_epoch, join_stores},
    injected_bugs, refusal,
};

/// The fact's variant name, for use in HTML attributes.
#[must_use]
pub fn variant_name(body: &FactBody) -> &'static str {
    match body {
        FactBody::Raft(fact) => fact.into(),
        other => other.into(),
    }
}

/// The Raft term that a fact refers to, if any. The UI colors facts by term.
#[must_use]
pub fn term(body: &FactBody) -> Option<Term> {
    match body {
        FactBody::Started { hard_state, .. } => Some(hard_state.term),
        FactBody::Proposed { at, .. } => Some(at.term),
        FactBody::Raft(fact) => match fact {
            RaftFact::TermChanged { to, .. } => Some(*to),
            RaftFact::RoleChanged { term, .. } | RaftFact::VoteDecided { term, .. } => Some(*term),
            RaftFact::Committed { evidence: CommitEvidence::Quorum { term, .. }, .. } => {
                Some(*term)
            }
            RaftFact::Appended { entries, .. } => entries.last().map(|entry| entry.term),
            RaftFact::SnapshotSent { last: at, .. }
            | RaftFact::SnapshotRestored { last: at, .. }
            | RaftFact::Compacted { to: at } => Some(at.term),
            _ => None,
        },
        _ => None,
    }
}

/// Describes a fact, for display after the name of the reporting store. `peers` is used to show
/// each peer under the name of its store.
#[must_use]
pub fn describe(fact: &FactFrame, frame: &Frame, peers: &[PeerMeta]) -> Message {
    // The tick length depends on the store's clock rate.
    let store = frame.stores.iter().find(|store| store.id == fact.store);
    let rate = store.map_or(ClockRate::NORMAL, |store| store.clock_rate);
    let tick_us =
        frame.settings.tick_ms * US_PER_MS * u64::from(rate.denom) / u64::from(rate.numer);
    describe_body(&fact.fact.body, peers, tick_us)
}

pub(crate) fn peer_name(peers: &[PeerMeta], peer: PeerId) -> String {
    match peers.iter().find(|known| known.id == peer) {
        Some(peer) => peer.store.to_string(),
        None => peer.to_string(),
    }
}

/// Describes a fact, omitting the store's name.
fn describe_body(body: &FactBody, peers: &[PeerMeta], tick_us: u64) -> Message {
    match body {
        FactBody::Started { incarnation, hard_state, entries, .. } => message!(
            "fact-started",
            incarnation = incarnation.get().to_string(),
            term = hard_state.term.get().to_string(),
            entries = entries.len()
        ),
        FactBody::Raft(fact) => describe_raft_fact(fact, peers, tick_us),
        FactBody::Applied { to, .. } => message!("fact-applied", index = to.to_string()),
        FactBody::Flushed { to } => message!("fact-flushed", index = to.to_string()),
        FactBody::Proposed { at, .. } => {
            message!("fact-proposed", index = at.index.to_string())
        }
        FactBody::TimerReset { .. } => message!("fact-timer-reset"),
        FactBody::TimerStopped => message!("fact-timer-stopped"),
        FactBody::RegionChanged { region, by, .. } => describe_region_change(region, *by),
        FactBody::Ready(_)
        | FactBody::Data(_)
        | FactBody::RepairChecked { .. }
        | FactBody::Recorded(_) => {
            message!("fact-ready")
        }
        FactBody::Refused { attempt, command } => refusal::describe_refusal(attempt, command),
        FactBody::Dropped(dropped) => refusal::describe_dropped(dropped),
        FactBody::AppliedWithoutEffect { at } => {
            message!("fact-no-effect", index = at.index.to_string())
        }
        FactBody::PeerRemoved { .. } => message!("fact-peer-removed"),
        FactBody::Merged { target } => {
            message!("fact-merged", target = target.to_string())
        }
        FactBody::Crashed(moment) => Message::new(match moment {
            CrashMoment::BeforeVote => key!("fact-crashed-vote"),
            CrashMoment::AfterAppend => key!("fact-crashed-append"),
            CrashMoment::InSnapshot => key!("fact-crashed-snapshot"),
        }),
        FactBody::RulesChanged { name: None } => message!("fact-bug-removed"),
        FactBody::RulesChanged { name: Some(name) } => {
            message!("fact-bug-injected", rule = injected_bugs::title(name))
        }
    }
}

fn describe_region_change(region: &Region, by: RegionChange) -> Message {
    let key = match by {
        RegionChange::Split => key!("fact-region-split"),
        RegionChange::Membership => key!("fact-region-membership"),
        RegionChange::Snapshot => key!("fact-region-snapshot"),
        RegionChange::PrepareMerge => key!("fact-region-prepare-merge"),
        RegionChange::CommitMerge => key!("fact-region-commit-merge"),
        RegionChange::RollbackMerge => key!("fact-region-rollback-merge"),
    };
    let stores: Vec<_> = region.peers.iter().map(|peer| peer.store).collect();
    let (start, end) = display_bounds(&region.start, &region.end);
    message!(
        key,
        region = region.id.to_string(),
        start,
        end,
        epoch = format_epoch(region.epoch),
        stores = join_stores(&stores, ", ")
    )
}

fn describe_raft_fact(fact: &RaftFact, peers: &[PeerMeta], tick_us: u64) -> Message {
    let about = |key, peer: &PeerId| message!(key, store = peer_name(peers, *peer));
    let at = |key: Key, index| with_index(Message::new(key), index);
    let about_at = |key: Key, peer: &PeerId, index| with_index(about(key, peer), index);
    match fact {
        RaftFact::TermChanged { to, .. } => with_term(message!("fact-term-changed"), *to),
        RaftFact::RoleChanged { role, leader, term, reason } => {
            let leader = leader.map(|peer| peer_name(peers, peer));
            with_term(describe_role_change(*role, leader, *reason, tick_us), *term)
        }
        RaftFact::VoteDecided { candidate, term, verdict, candidate_last, own_last, pre_vote } => {
            // Only an injected bug takes an equal log for an older one.
            let vote = if *verdict == VoteVerdict::LogBehind && candidate_last == own_last {
                message!("fact-vote-log-equal")
            } else {
                describe_vote(verdict, *pre_vote, peers)
            };
            message!(
                with_term(vote, *term),
                candidate = peer_name(peers, *candidate),
                theirs = candidate_last.to_string(),
                own = own_last.to_string()
            )
        }
        RaftFact::VoteCounted { voter, granted, yes, needed, joint, pre_vote, .. } => {
            message!(
                describe_vote_count(*granted, *pre_vote, *joint),
                voter = peer_name(peers, *voter),
                yes = yes.to_string(),
                needed = needed.to_string()
            )
        }
        RaftFact::Appended { entries, .. } => {
            message!("fact-appended", range = format_index_range(entries))
        }
        RaftFact::ConflictsDeleted { from } => at(key!("fact-conflicts-deleted"), *from),
        RaftFact::Durable { to } => at(key!("fact-durable"), *to),
        RaftFact::Committed { to, evidence, .. } => {
            with_index(describe_commit(*to, evidence, peers), *to)
        }
        RaftFact::Progressed { peer, matched, next, kind } => {
            message!(
                about(progress_key(*kind), peer),
                matched = matched.to_string(),
                next = next.to_string()
            )
        }
        RaftFact::ConfChanged { conf_state } => describe_members(conf_state, peers),
        RaftFact::SnapshotSent { to, last } => about_at(key!("fact-snapshot-sent"), to, last.index),
        RaftFact::SnapshotRestored { last, .. } => at(key!("fact-snapshot-restored"), last.index),
        RaftFact::Compacted { to } => at(key!("fact-compacted"), to.index),
        RaftFact::TransferStarted { to, reason } => about(transfer_start_key(*reason), to),
        RaftFact::TransferEnded { to, end } => about(transfer_end_key(*end), to),
        RaftFact::ReadAsked { from, commit, .. } => {
            about_at(key!("fact-read-asked"), from, *commit)
        }
        RaftFact::ReadConfirmed { from, index, evidence, .. } => {
            message!(with_index(describe_read(evidence), *index), store = peer_name(peers, *from))
        }
        RaftFact::AppendRefused { leader, reason } => {
            message!(describe_append_refusal(reason), store = peer_name(peers, *leader))
        }
    }
}

fn describe_append_refusal(reason: &AppendRefusal) -> Message {
    match reason {
        AppendRefusal::StaleTerm { term, own } => {
            message!(
                with_term(message!("fact-append-stale-term"), *term),
                newer = own.get().to_string()
            )
        }
        AppendRefusal::Mismatch { prev, own } => {
            message!("fact-append-mismatch", theirs = prev.to_string(), own = own.to_string())
        }
    }
}

pub(crate) fn with_term(sentence: Message, term: Term) -> Message {
    message!(sentence, term = term.get().to_string())
}

/// Sets the `index` argument of a localized message.
fn with_index(sentence: Message, index: LogIndex) -> Message {
    message!(sentence, index = index.to_string())
}

fn format_index_range(entries: &[EntryBrief]) -> String {
    match entries {
        [] => String::new(),
        [one] => one.index.to_string(),
        [first, .., last] => format!("{}–{}", first.index, last.index),
    }
}

fn describe_role_change(
    role: Role,
    leader: Option<String>,
    reason: RoleReason,
    tick_us: u64,
) -> Message {
    let key = match (role, reason) {
        (Role::Leader, _) => key!("fact-leads"),
        (Role::PreCandidate, RoleReason::ElectionTimeout { .. }) => key!("fact-asks-first"),
        (Role::PreCandidate, _) => key!("fact-asks-first-asked"),
        (Role::Candidate, RoleReason::ElectionTimeout { .. }) => key!("fact-campaigns"),
        (Role::Candidate, RoleReason::PreVoteWon) => key!("fact-campaigns-pre-vote-won"),
        (Role::Candidate, RoleReason::LeaderTransfer) => key!("fact-campaigns-transfer"),
        (Role::Candidate, _) => key!("fact-campaigns-asked"),
        (Role::Follower, RoleReason::Started) => key!("fact-follows-start"),
        (Role::Follower, RoleReason::Lost) => key!("fact-follows-lost"),
        (Role::Follower, RoleReason::QuorumLost) => key!("fact-follows-quorum-lost"),
        (Role::Follower, RoleReason::ChangeLearned) => key!("fact-follows-change-learned"),
        (Role::Follower, RoleReason::Removed) => key!("fact-follows-removed"),
        (Role::Follower, RoleReason::LeaderForgotten) => key!("fact-follows-forgotten"),
        (Role::Follower, RoleReason::HigherTerm) if leader.is_none() => {
            key!("fact-follows-higher-term")
        }
        (Role::Follower, _) if leader.is_some() => key!("fact-follows"),
        (Role::Follower, _) => key!("fact-follows-nobody"),
    };
    let timeout_ms = match reason {
        RoleReason::ElectionTimeout { ticks } => u64::from(ticks) * tick_us / US_PER_MS,
        _ => 0,
    };
    message!(key, leader = leader.unwrap_or_default(), ms = timeout_ms.to_string())
}

fn describe_vote(verdict: &VoteVerdict, pre_vote: bool, peers: &[PeerMeta]) -> Message {
    let other = |key, peer: &PeerId| message!(key, other = peer_name(peers, *peer));
    match (verdict, pre_vote) {
        (VoteVerdict::Granted, false) => message!("fact-vote-granted"),
        (VoteVerdict::Granted, true) => message!("fact-pre-vote-granted"),
        (VoteVerdict::AlreadyVoted { vote }, false) => other(key!("fact-vote-already"), vote),
        (VoteVerdict::AlreadyVoted { vote }, true) => other(key!("fact-pre-vote-already"), vote),
        (VoteVerdict::HasLeader { leader }, false) => other(key!("fact-vote-has-leader"), leader),
        (VoteVerdict::HasLeader { leader }, true) => {
            other(key!("fact-pre-vote-has-leader"), leader)
        }
        (VoteVerdict::LogBehind, false) => message!("fact-vote-log-behind"),
        (VoteVerdict::LogBehind, true) => message!("fact-pre-vote-log-behind"),
        (VoteVerdict::StaleTerm { own }, _) => {
            message!("fact-vote-stale-term", newer = own.get().to_string())
        }
        (VoteVerdict::LeaderActive { leader }, _) => match leader {
            Some(leader) => other(key!("fact-vote-leader-lives"), leader),
            None => message!("fact-vote-just-started"),
        },
    }
}

fn describe_vote_count(granted: bool, pre_vote: bool, joint: Option<JointCount>) -> Message {
    match (granted, pre_vote, joint) {
        (true, false, Some(joint)) => {
            message_with_joint_counts(key!("fact-vote-counted-joint"), joint)
        }
        (true, true, Some(joint)) => {
            message_with_joint_counts(key!("fact-pre-vote-counted-joint"), joint)
        }
        (true, false, None) => message!("fact-vote-counted-yes"),
        (true, true, None) => message!("fact-pre-vote-counted-yes"),
        (false, false, _) => message!("fact-vote-counted-no"),
        (false, true, _) => message!("fact-pre-vote-counted-no"),
    }
}

fn message_with_joint_counts(key: Key, JointCount { old, new }: JointCount) -> Message {
    let add = |sentence: Message, (name, count): (_, u32)| sentence.with(name, count.to_string());
    let counts = [("old", old.0), ("allold", old.1), ("new", new.0), ("allnew", new.1)];
    counts.into_iter().fold(Message::new(key), add)
}

const fn progress_key(kind: ProgressKind) -> Key {
    match kind {
        ProgressKind::Probe => key!("fact-progressed-probe"),
        ProgressKind::Replicate => key!("fact-progressed"),
        ProgressKind::Snapshot => key!("fact-progressed-snapshot"),
    }
}

const fn transfer_start_key(reason: TransferReason) -> Key {
    match reason {
        TransferReason::Requested => key!("fact-transfer-started"),
        TransferReason::DiskStalled => key!("fact-transfer-disk-stalled"),
    }
}

const fn transfer_end_key(end: TransferEnd) -> Key {
    match end {
        TransferEnd::Deposed => key!("fact-transfer-deposed"),
        TransferEnd::TimedOut => key!("fact-transfer-timed-out"),
        TransferEnd::Canceled => key!("fact-transfer-cancelled"),
        TransferEnd::Removed => key!("fact-transfer-removed"),
    }
}

/// Describes the evidence on which a read was confirmed. The text does not claim that the read is
/// safe, because an injected bug may confirm it without valid evidence.
fn describe_read(evidence: &ReadEvidence) -> Message {
    match evidence {
        ReadEvidence::Round { needed, answered } => message_with_voter_count(
            key!("fact-read-confirmed-round"),
            answered.iter().map(|(_, round)| round >= needed),
        ),
        ReadEvidence::Lease { now_us, until_us } if now_us < until_us => {
            message!("fact-read-confirmed-lease")
        }
        ReadEvidence::Lease { .. } => message!("fact-read-confirmed-no-lease"),
    }
}

/// Builds the localized message `key` with two arguments: how many items of `voters` are `true`,
/// and the total number of items.
fn message_with_voter_count(key: Key, voters: impl ExactSizeIterator<Item = bool>) -> Message {
    let all = voters.len().to_string();
    let count = voters.filter(|is_met| *is_met).count();
    message!(key, count = count.to_string(), voters = all)
}

/// Describes the current membership of the Raft group.
fn describe_members(conf_state: &ConfState, peers: &[PeerMeta]) -> Message {
    let list = |ids: &[PeerId]| {
        let names: Vec<String> = ids.iter().map(|peer| peer_name(peers, *peer)).collect();
        names.join(" ")
    };
    let key = match (conf_state.is_joint(), conf_state.learners.is_empty()) {
        (true, _) => key!("fact-conf-changed-joint"),
        (false, true) => key!("fact-conf-changed"),
        (false, false) => key!("fact-conf-changed-learners"),
    };
    message!(
        key,
        voters = list(&conf_state.voters),
        learners = list(&conf_state.learners),
        outgoing = list(&conf_state.outgoing)
    )
}

/// Describes the evidence for a commit. An injected bug may commit without a quorum, or beyond the
/// commit index that the leader reported.
fn describe_commit(to: LogIndex, evidence: &CommitEvidence, peers: &[PeerMeta]) -> Message {
    match evidence {
        CommitEvidence::Quorum { joint: Some(joint), .. } => {
            message_with_joint_counts(key!("fact-committed-joint"), *joint)
        }
        CommitEvidence::Quorum { matched, .. } => message_with_voter_count(
            key!("fact-committed-quorum"),
            matched.iter().map(|(_, matched)| *matched >= to),
        ),
        CommitEvidence::Leader { leader_commit, .. } if to > *leader_commit => {
            message!("fact-committed-beyond", commit = leader_commit.to_string())
        }
        CommitEvidence::Leader { .. } => message!("fact-committed-leader"),
        CommitEvidence::Vote { from, .. } => {
            message!("fact-committed-vote", store = peer_name(peers, *from))
        }
        CommitEvidence::Restart => message!("fact-committed-restart"),
    }
}

#[cfg(test)]
mod tests {
    use types::{
        event::EventId,
        id::{Incarnation, RegionId, StoreId},
        raft::{EntryKind, HardState, LogPosition, ReadId},
        time::VirtualTime,
        view::Fact,
    };

    use super::*;
    use crate::{features::settings::appearance::Lang, fixtures::frame, text::locale};

    const PEER: PeerId = PeerId::new(12);
    const TERM: Term = Term::new(9);
    const INDEX: LogIndex = LogIndex::new(214);
    const POSITION: LogPosition = LogPosition { index: INDEX, term: TERM };

    #[test]
    fn election_timeout_is_shown_in_virtual_time() {
        let mut frame = frame(9_000);
        let fact = FactFrame {
            store: StoreId::new(1),
            at: VirtualTime::new(9_000),
            fact: Fact {
                region: RegionId::new(1),
                waited_for: None,
                cause: EventId::default(),
                body: FactBody::Raft(RaftFact::RoleChanged {
                    role: Role::Candidate,
                    leader: None,
                    term: TERM,
                    reason: RoleReason::ElectionTimeout { ticks: 12 },
                }),
            },
        };
        for (ahead, ms) in [(1, "600"), (2, "300")] {
            frame.stores[0].clock_rate = ClockRate { numer: ahead, denom: 1 };
            let text = locale(Lang::En).translate(&describe(&fact, &frame, &[]));
            assert!(text.contains(&format!("after {ms} ms")), "{text}");
        }
    }

    fn role_facts() -> Vec<RaftFact> {
        let reasons = [
            RoleReason::Started,
            RoleReason::ElectionTimeout { ticks: 12 },
            RoleReason::Requested,
            RoleReason::HigherTerm,
            RoleReason::LeaderContact,
            RoleReason::Won,
            RoleReason::Lost,
            RoleReason::PreVoteWon,
            RoleReason::LeaderTransfer,
            RoleReason::QuorumLost,
            RoleReason::ChangeLearned,
            RoleReason::Removed,
            RoleReason::LeaderForgotten,
        ];
        let roles = [Role::Follower, Role::PreCandidate, Role::Candidate, Role::Leader];
        let fact = |role| {
            reasons.map(|reason| RaftFact::RoleChanged { role, leader: None, term: TERM, reason })
        };
        roles.into_iter().flat_map(fact).collect()
    }

    fn vote_facts(pre_vote: bool) -> Vec<RaftFact> {
        let verdicts = [
            VoteVerdict::Granted,
            VoteVerdict::AlreadyVoted { vote: PEER },
            VoteVerdict::HasLeader { leader: PEER },
            VoteVerdict::LogBehind,
            VoteVerdict::StaleTerm { own: TERM },
            VoteVerdict::LeaderActive { leader: Some(PEER) },
            VoteVerdict::LeaderActive { leader: None },
        ];
        let decided = verdicts.map(|verdict| RaftFact::VoteDecided {
            candidate: PEER,
            term: TERM,
            verdict,
            candidate_last: POSITION,
            own_last: POSITION,
            pre_vote,
        });
        let counted = [true, false].map(|granted| RaftFact::VoteCounted {
            voter: PEER,
            granted,
            yes: 1,
            no: 0,
            needed: 2,
            joint: None,
            pre_vote,
        });
        decided.into_iter().chain(counted).collect()
    }

    fn log_facts() -> Vec<RaftFact> {
        let brief = EntryBrief { index: INDEX, term: TERM, kind: EntryKind::NoOp };
        let committed = |evidence| RaftFact::Committed { to: INDEX, prefix_hash: 0, evidence };
        let refused = |reason| RaftFact::AppendRefused { leader: PEER, reason };
        vec![
            RaftFact::TermChanged { from: TERM, to: TERM },
            RaftFact::ConflictsDeleted { from: INDEX },
            refused(AppendRefusal::StaleTerm { term: TERM, own: TERM }),
            refused(AppendRefusal::Mismatch { prev: POSITION, own: POSITION }),
            RaftFact::Durable { to: INDEX },
            RaftFact::Appended { entries: [brief].into(), prefix_hash: 0 },
            committed(CommitEvidence::Restart),
            committed(CommitEvidence::Vote { from: PEER, committed: POSITION }),
            committed(CommitEvidence::Leader { leader_commit: INDEX, matched: INDEX }),
            committed(CommitEvidence::Quorum {
                matched: vec![(PEER, INDEX)],
                joint: None,
                term: TERM,
            }),
            RaftFact::SnapshotSent { to: PEER, last: POSITION },
            RaftFact::SnapshotRestored { last: POSITION, prefix_hash: 0 },
            RaftFact::Compacted { to: POSITION },
        ]
    }

    fn membership_facts() -> Vec<RaftFact> {
        let voters = ConfState::from_voters(vec![PEER]);
        let learners = ConfState { learners: vec![PEER], ..voters.clone() };
        let joint = ConfState { outgoing: vec![PEER], ..voters.clone() };
        let members = [voters, learners, joint];
        let members = members.map(|conf_state| RaftFact::ConfChanged { conf_state });
        let kinds = [ProgressKind::Probe, ProgressKind::Replicate, ProgressKind::Snapshot];
        let progress = kinds.map(|kind| RaftFact::Progressed {
            peer: PEER,
            matched: INDEX,
            next: INDEX,
            kind,
        });
        members.into_iter().chain(progress).collect()
    }

    fn transfer_and_read_facts() -> Vec<RaftFact> {
        let ends = [
            TransferEnd::Deposed,
            TransferEnd::TimedOut,
            TransferEnd::Canceled,
            TransferEnd::Removed,
        ];
        let evidence = [
            ReadEvidence::Round { needed: 1, answered: vec![(PEER, 1)] },
            ReadEvidence::Lease { now_us: 1, until_us: 2 },
        ];
        let id = ReadId(1);
        let mut facts = vec![
            RaftFact::TransferStarted { to: PEER, reason: TransferReason::Requested },
            RaftFact::TransferStarted { to: PEER, reason: TransferReason::DiskStalled },
            RaftFact::ReadAsked { from: PEER, id, commit: INDEX },
        ];
        facts.extend(ends.map(|end| RaftFact::TransferEnded { to: PEER, end }));
        facts.extend(evidence.map(|evidence| RaftFact::ReadConfirmed {
            from: PEER,
            id,
            index: INDEX,
            evidence,
        }));
        facts
    }

    fn all_facts() -> Vec<RaftFact> {
        let all = [
            role_facts(),
            vote_facts(false),
            vote_facts(true),
            log_facts(),
            membership_facts(),
            transfer_and_read_facts(),
        ];
        all.concat()
    }

    #[test]
    fn facts_have_text_with_store_names_in_both_languages() {
        let peers = frame(0).region.peers;
        for lang in [Lang::En, Lang::Zh] {
            let texts = locale(lang);
            for fact in all_facts() {
                let sentence = describe_raft_fact(&fact, &peers, 50);
                let text = texts.translate(&sentence);
                assert_ne!(text, sentence.key, "{lang:?} has no translation");
                assert!(!text.contains('$') && !text.contains("P12"), "{text}");
            }
        }
    }

    #[test]
    fn commit_and_read_texts_report_actual_evidence() {
        let peers = frame(0).region.peers;
        let texts = locale(Lang::En);
        let translate = |fact: &RaftFact| texts.translate(&describe_raft_fact(fact, &peers, 50));
        let held = [(11, 214), (12, 9), (13, 9)];
        let held = held.map(|(peer, index)| (PeerId::new(peer), LogIndex::new(index)));
        let alone = RaftFact::Committed {
            to: INDEX,
            prefix_hash: 0,
            evidence: CommitEvidence::Quorum { matched: held.into(), joint: None, term: TERM },
        };
        let text = translate(&alone);
        assert!(text.contains("1 of 3") && !text.contains("quorum"), "{text}");
        let beyond = RaftFact::Committed {
            to: INDEX,
            prefix_hash: 0,
            evidence: CommitEvidence::Leader { leader_commit: LogIndex::new(200), matched: INDEX },
        };
        let text = translate(&beyond);
        assert!(text.contains("214") && text.contains("200"), "{text}");
        let read = |evidence| RaftFact::ReadConfirmed {
            from: PEER,
            id: ReadId(1),
            index: INDEX,
            evidence,
        };
        let minority = translate(&read(ReadEvidence::Round {
            needed: 7,
            answered: vec![(PEER, 7), (PeerId::new(13), 6), (PeerId::new(14), 0)],
        }));
        assert!(minority.contains("1 of 3"), "{minority}");
        let [holds, over] = [2, 1].map(|until_us| {
            let now_us = 1;
            translate(&read(ReadEvidence::Lease { now_us, until_us }))
        });
        assert_ne!(holds, over);
    }

    #[test]
    fn started_fact_shows_incarnation() {
        let started = FactBody::Started {
            incarnation: Incarnation::new(2),
            peer: PeerId::new(11),
            region: Box::new(frame(0).region),
            hard_state: HardState::default(),
            truncated: LogPosition::default(),
            entries: Vec::new(),
            applied: LogIndex::ZERO,
        };
        let texts = locale(Lang::En);
        let text = texts.translate(&describe_body(&started, &[], 50));
        assert!(text.contains('2'), "{text}");
    }
}
