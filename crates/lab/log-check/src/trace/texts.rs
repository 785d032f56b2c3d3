//! What the verdict on a trace says, in both languages.

use i18n::Lang;
use trace::Kind;

use crate::finding::Broken;
use crate::report::texts_of;
use crate::texts::{Text, texts};

use super::outcome::{Cause, Event, Still};

/// What all runs of one bug have in common, and what to change.
pub(super) const fn kind(broken: Broken) -> (Text, Text) {
    match broken {
        Broken::TwoLeaders { .. } => (TWO_LEADERS, COUNT_VOTES),
        Broken::VotedTwice { .. } | Broken::VoteForgotten { .. } => (VOTED_TWICE, KEEP_VOTE),
        Broken::LeadsOnOthersVotes { .. } => (OTHERS_VOTES, COUNT_VOTES),
        Broken::LeadsWithoutVotes { .. } => (FEW_VOTES, COUNT_VOTES),
        Broken::LeadsWithoutRegion { .. } => (WITHOUT_REGION, texts_of(broken).1),
        Broken::StaysLeader { .. } => (STAYS_LEADER, STEP_DOWN),
        Broken::SendsWithoutLeading { .. } => (SENDS_WITHOUT_LEADING, CHECK_ROLE),
        Broken::SentNewerEntry { .. } => (SENT_NEWER, COPY_ENTRIES),
        Broken::VotedForOlderLog { .. } => (OLDER_LOG, COMPARE_LOGS),
        Broken::LeaderLacksCommitted { .. } => (LACKS_COMMITTED, COMPARE_LOGS),
        Broken::LeaderChangedLog { .. } => (LEADER_CHANGED_LOG, LEADER_APPENDS),
        Broken::TermBeginsTwice { .. } => (TERM_BEGINS_TWICE, COMPARE_AND_CUT),
        Broken::CommittedTwice { .. } => (COMMITTED_TWICE, COMMIT_PROVED),
        Broken::CommittedReplaced { .. }
        | Broken::CommittedLost { .. }
        | Broken::OthersCommittedLost { .. } => (COMMITTED_LOST, CUT_CONFLICTS),
        Broken::CommittedByFew { .. } | Broken::CommittedAfterOldAnswer { .. } => {
            (FEW_HOLDERS, COUNT_COPIES)
        }
        Broken::OutdatedAnswer { .. } => (OLD_ANSWER, COUNT_NEW_ANSWERS),
        Broken::TimerRestarted { .. } => (TIMER_RESTARTED, RESTART_FOR_VOTES),
        Broken::OldTermCommitted { .. } => (OLD_TERM, COUNT_OWN_TERM),
        Broken::TermFell { .. } => (TERM_FELL, DROP_OLD_TERM),
        Broken::OldSnapshot { .. } => (OLD_SNAPSHOT, SKIP_OLD_SNAPSHOT),
        Broken::CommitFell { .. } => (COMMIT_FELL, TAKE_LARGER),
        Broken::CommitBeyondLog { .. } => (BEYOND_LOG, COMMIT_PROVED),
        Broken::AppliedBeyondCommit { .. } => (APPLIED_EARLY, APPLY_COMMITTED),
        Broken::VoteUnsaved { .. } => (VOTE_UNSAVED, SAVE_FIRST),
        Broken::EntryUnsaved { .. } => (ENTRY_UNSAVED, SAVE_FIRST),
        Broken::TermNotSaved { .. } => (TERM_NOT_SAVED, SAVE_AND_RESTORE),
        Broken::TermNotRestored { .. } => (TERM_NOT_RESTORED, RESTORE_TERM),
        Broken::VoteNotSaved { .. } => (VOTE_NOT_SAVED, SAVE_AND_RESTORE),
        Broken::VoteNotRestored { .. } => (VOTE_NOT_RESTORED, RESTORE_VOTE),
        Broken::EntryNotSaved { .. } => (ENTRY_NOT_SAVED, SAVE_AND_RESTORE),
        Broken::AppliedAgain { .. } => (APPLIED_AGAIN, APPLY_ONCE),
        Broken::AppliedGap { .. } => (APPLIED_GAP, APPLY_ONCE),
        Broken::AppliedAfterSnapshot { .. } => (APPLIED_AFTER_SNAPSHOT, APPLY_SNAPSHOT),
        Broken::AppliedBeforeSnapshot { .. } => (APPLIED_BEFORE_SNAPSHOT, SNAPSHOT_IN_ORDER),
        Broken::CommandsDiffer { .. } | Broken::DataDiffer { .. } => {
            (COMMANDS_DIFFER, COMPARE_PREVIOUS)
        }
        Broken::Store(violation) => violation.kind(),
    }
}

/// What happened in one run. `is_one` is true if both moments are of one server.
pub(super) const fn title(broken: Broken, is_one: bool) -> Text {
    match broken {
        Broken::TermBeginsTwice { .. } if is_one => TERM_TWICE_IN_LOG,
        // The trace has 0 for a negative index, too.
        Broken::CommitFell { to: 0, .. } => COMMIT_FELL_TO_NONE,
        _ => texts_of(broken).0,
    }
}

/// What a server did, or a client.
pub(super) fn event(event: &Event, server: u32, lang: Lang) -> String {
    let (client, server) = (server, name(&server));
    let mut subject = server.clone();
    let mut caused = |by: Option<Cause>| {
        if let Some(by) = by {
            subject = cause(by, lang);
        }
    };
    let number = |number: u64| number.to_string();
    let none = String::new;
    let (text, one, two) = match *event {
        Event::Votes { to } => (VOTES, name(&to), none()),
        Event::ClearsVote { by } => {
            caused(by);
            (CLEARS_VOTE, none(), none())
        }
        Event::ForgotVote { term } => (FORGOT_VOTE, number(term), none()),
        Event::SaysYes { to } => (SAYS_YES, name(&to), none()),
        Event::Leads { term } => (LEADS, number(term), none()),
        Event::StaysLeader { term, by } => {
            caused(by);
            let text = if by.is_some() {
                BRINGS_LEADER
            } else {
                STILL_LEADS
            };
            (text, number(term), server)
        }
        Event::StepsDown { by } => {
            caused(by);
            let text = if by.is_some() { DEPOSES } else { STEPS_DOWN };
            (text, server, none())
        }
        Event::Sends { term } => (SENDS, number(term), none()),
        Event::HasAnswer { from, term } => {
            let text = if term.is_some() {
                HAS_ANSWER_OF
            } else {
                HAS_ANSWER
            };
            (text, name(&from), term.map(number).unwrap_or_default())
        }
        Event::Believes { of, index } => (BELIEVES, name(&of), number(index)),
        Event::RefusesVote { to } => (REFUSES_VOTE, name(&to), none()),
        Event::EntersTerm { term, by } => {
            caused(by);
            (ENTERS_TERM, number(term), none())
        }
        Event::HasOwnTerm { term } => (HAS_OWN_TERM, number(term), none()),
        Event::ComesBack { term } => (COMES_BACK, number(term), none()),
        Event::RestartsTimer => (RESTARTS_TIMER, none(), none()),
        Event::Loses { index, by } => {
            caused(by);
            let text = if by.is_some() { REMOVES } else { LOSES };
            (text, number(index), server)
        }
        Event::Saves {
            violation,
            is_first,
        } => return violation.say(&server, is_first, lang),
        Event::Client(ref exchange) => return exchange.title(client, lang),
        ref other => of_entries(other),
    };
    text.with(lang, &[&subject, &one, &two])
}

/// The same for events about entries, which have no other cause.
fn of_entries(event: &Event) -> (Text, String, String) {
    let number = |number: u64| number.to_string();
    let none = String::new;
    match *event {
        Event::LogEnds { index: 0, .. } => (LOG_EMPTY, none(), none()),
        Event::LogEnds { term, index } => (LOG_ENDS, number(index), number(term)),
        Event::LogEndsAt { last } => (LOG_ENDS_AT, number(last), none()),
        Event::HasTerm { term } => (HAS_TERM, number(term), none()),
        Event::HasEntry { index, term } => (HAS_ENTRY, number(index), number(term)),
        Event::CommitFalls { to: 0 } => (COMMIT_FALLS_TO_NONE, none(), none()),
        Event::CommitFalls { to } => (COMMIT_FALLS, number(to), none()),
        Event::AppliedFalls { to } => (APPLIED_FALLS, number(to), none()),
        Event::TakesSnapshot { index } => (TAKES_SNAPSHOT, number(index), none()),
        Event::Commits { index } => (COMMITS, number(index), none()),
        Event::Applies { index } => (APPLIES, number(index), none()),
        Event::AppliesSnapshot { index } => (APPLIES_SNAPSHOT, number(index), none()),
        Event::Refuses { from, previous } => {
            let text = if previous.is_some() {
                REFUSES_AFTER
            } else {
                REFUSES
            };
            let previous = previous.map(|previous| previous.to_string());
            (text, name(&from), previous.unwrap_or_default())
        }
        _ => (RESTARTS, none(), none()),
    }
}

/// "A heartbeat of S0".
fn cause(by: Cause, lang: Lang) -> String {
    let text = match by.kind {
        Kind::Vote => VOTE_REQUEST,
        Kind::Append if by.is_empty => HEARTBEAT,
        Kind::Append => APPEND,
        Kind::Snapshot => SNAPSHOT,
        Kind::Other => MESSAGE,
    };
    text.with(lang, &[&name(&by.from)])
}

/// What stands still in all runs of one bug.
pub(super) const fn kind_of_still(still: &Still) -> Text {
    match still {
        Still::NobodyAsks => KIND_NOBODY_ASKS,
        Still::VotersNeverAsk { .. } => KIND_VOTERS_NEVER_ASK,
        Still::NobodyWins { .. } => KIND_NOBODY_WINS,
        Still::WinsInVain { .. } => KIND_WINS_IN_VAIN,
        Still::LeadersChange { .. } => KIND_LEADERS_CHANGE,
        Still::LeaderRefused { .. } => KIND_LEADER_REFUSED,
        Still::LeaderUnheard { .. } => KIND_LEADER_UNHEARD,
        Still::NothingCommitted { .. } => KIND_NOTHING_COMMITTED,
        Still::NotApplied { .. } => KIND_NOT_APPLIED,
        Still::WorkerWaits { .. } => KIND_WORKER_WAITS,
        Still::Unserved(outage) => outage.kind(),
        Still::Lagging(_) => super::lagging::KIND,
        Still::NeedsRemoved { .. } => KIND_NEEDS_REMOVED,
    }
}

fn name(server: &u32) -> String {
    super::outcome::name(*server)
}

/// Why a worker waits: by what Go says of it, and by the function of the course that it has called.
fn why_waits(state: &str, calls: &str) -> Text {
    match (calls, state) {
        ("Done", "chan send") => DONE_TWICE,
        (_, "chan send") => SENDS_IN_VAIN,
        (_, "chan receive") => HEARS_NOBODY,
        _ if state.contains("Lock") || state.starts_with("semacquire") => WANTS_LOCK,
        _ => WAITS,
    }
}

/// What stands still in a run, and what repeats.
pub(super) fn still(still: &Still, lang: Lang) -> (String, String) {
    let names = |servers: &[u32]| {
        let names: Vec<String> = servers.iter().map(name).collect();
        names.join(LIST.plain(lang))
    };
    let say = |text: Text, values: &[&str]| text.with(lang, values);
    let count = |servers: &[u32]| servers.len().to_string();
    match still {
        Still::NobodyAsks => (say(NOBODY_LEADS, &[]), say(NOBODY_ASKS, &[])),
        Still::VotersNeverAsk {
            candidate,
            times,
            voters,
        } => {
            let (candidate, times) = (name(candidate), times.to_string());
            let values = [&*candidate, &times, &names(voters), &count(voters)];
            (say(NOBODY_LEADS, &[]), say(VOTERS_NEVER_ASK, &values))
        }
        Still::NobodyWins { by, terms } => {
            let values = [&*names(by), &terms.to_string(), &count(by)];
            (say(NOBODY_LEADS, &[]), say(NOBODY_WINS, &values))
        }
        Still::LeadersChange { count } => {
            let title = say(LEADERS_CHANGE, &[&count.to_string()]);
            (title, say(LEADERS_DETAIL, &[]))
        }
        Still::LeaderRefused {
            leader,
            by,
            previous,
            times,
        } => {
            let (leader, times, by_count) = (name(leader), times.to_string(), count(by));
            let previous = previous.map(|previous| previous.to_string());
            let text = if previous.is_some() {
                SAME_PREVIOUS
            } else {
                SAME_ENTRIES
            };
            let values = [
                &*names(by),
                &by_count,
                &times,
                &previous.unwrap_or_default(),
            ];
            (say(COMMITS_NOTHING, &[&leader]), say(text, &values))
        }
        Still::LeaderUnheard { leader } => {
            let leader = name(leader);
            (say(COMMITS_NOTHING, &[&leader]), say(UNHEARD, &[&leader]))
        }
        Still::NothingCommitted { leader, by, commit } => {
            let (leader, commit) = (name(leader), commit.to_string());
            let values = [&*names(by), &count(by), &commit];
            let text = if by.is_empty() {
                COMMIT_STAYS
            } else {
                ACCEPTED_ONLY
            };
            (say(COMMITS_NOTHING, &[&leader]), say(text, &values))
        }
        _ => still_store(still, lang),
    }
}

/// The same for what a single server or store does not do.
fn still_store(still: &Still, lang: Lang) -> (String, String) {
    let say = |text: Text, values: &[&str]| text.with(lang, values);
    match still {
        Still::NotApplied {
            server,
            applied,
            commit,
        } => {
            let server = name(server);
            let values = [&*server, &commit.to_string(), &applied.to_string()];
            (say(NOT_APPLIED, &values), say(NOT_APPLIED_DETAIL, &values))
        }
        Still::WorkerWaits {
            store,
            state,
            calls,
        } => {
            let detail = why_waits(state, calls);
            (say(WORKER_WAITS, &[&name(store)]), say(detail, &[state]))
        }
        Still::Unserved(outage) => outage.say(lang),
        Still::Lagging(lagging) => lagging.say(lang),
        Still::WinsInVain { candidate, term } => {
            let values = [&*name(candidate), &term.to_string()];
            (say(WINS_IN_VAIN, &values), say(SENDS_NOTHING, &values))
        }
        Still::NeedsRemoved { candidate, removed } => {
            let values = [&*name(candidate), &name(removed)];
            (say(NOBODY_LEADS, &[]), say(NEEDS_REMOVED, &values))
        }
        _ => (String::new(), String::new()),
    }
}

texts! {
    TWO_LEADERS: "Two servers lead one term", "一个任期有两个 Leader";
    VOTED_TWICE: "A server votes twice in one term", "一个节点在同一任期投了两次票";
    OTHERS_VOTES: "A server leads a term in which it voted for another",
        "节点当上了 Leader，却在该任期把票投给了别人";
    FEW_VOTES: "A server leads without a majority of the votes", "节点没有获得多数选票就成为 Leader";
    WITHOUT_REGION: "A new peer elects itself", "新 peer 把自己选为 Leader";
    STAYS_LEADER: "A leader goes on to lead in a newer term", "Leader 进入更新的任期后仍以 Leader 自居";
    SENDS_WITHOUT_LEADING: "A server sends a leader's message in a term that it does not lead",
        "节点在自己不是 Leader 的任期发送了 Leader 的消息";
    SENT_NEWER: "A message of an old term has newer entries", "旧任期的消息带有新任期的条目";
    OLDER_LOG: "A server votes for an older log", "节点把票投给了比自己旧的日志";
    LACKS_COMMITTED: "A leader lacks a committed entry", "Leader 缺少已提交的条目";
    LEADER_CHANGED_LOG: "A leader removes its own entries", "Leader 删除了自己的日志条目";
    TERM_BEGINS_TWICE: "Two logs differ in the entries of one term", "同一任期的条目在两份日志中不一致";
    TERM_TWICE_IN_LOG: "The entries of term {2} begin twice in the log of {0}: at index {3}, and \
        at {4}",
        "{0} 的日志中，任期 {2} 的条目有两个起点：索引 {3} 和 {4}";
    COMMITTED_TWICE: "Two entries are committed at one index", "同一索引提交了两个不同的条目";
    COMMITTED_LOST: "A server loses a committed entry", "节点丢失了已提交的条目";
    FEW_HOLDERS: "A leader commits an entry without a majority", "Leader 提交了尚未被多数节点保存的条目";
    OLD_ANSWER: "A leader counts an answer of an older term", "Leader 计入了旧任期的回复";
    TIMER_RESTARTED: "A refused request restarts the election timer", "被拒绝的投票请求重置了选举计时器";
    OLD_TERM: "A leader commits an entry of an older term by counting", "Leader 通过计数提交了旧任期的条目";
    TERM_FELL: "A term falls", "任期倒退";
    COMMIT_FELL: "A commit index falls", "提交索引倒退";
    COMMIT_FELL_TO_NONE: "the commit index of {0} falls from {2} to before the first entry",
        "{0} 的提交索引从 {2} 倒退到第一个条目之前";
    BEYOND_LOG: "A server commits more than it has", "节点提交的内容超出了自己的日志";
    APPLIED_EARLY: "A server applies an entry before it is committed", "节点应用了尚未提交的条目";
    VOTE_UNSAVED: "A server answers before it saves its vote", "节点没有保存投票就回复了";
    ENTRY_UNSAVED: "A server answers before it saves new entries", "节点没有保存新条目就回复了";
    TERM_NOT_SAVED: "A server forgets its term in a restart", "节点重启后忘记了任期";
    TERM_NOT_RESTORED: "A server restarts without the term that it saved", "节点重启后没有恢复任期";
    VOTE_NOT_SAVED: "A server forgets its vote in a restart", "节点重启后忘记了投票";
    VOTE_NOT_RESTORED: "A server restarts without the vote that it saved", "节点重启后没有恢复投票";
    ENTRY_NOT_SAVED: "A server forgets entries in a restart", "节点重启后丢失了日志条目";
    APPLIED_AGAIN: "A server applies an entry twice", "节点重复应用了条目";
    APPLIED_GAP: "A server leaves out an entry", "节点跳过了条目";
    APPLIED_AFTER_SNAPSHOT: "A snapshot overtakes entries", "快照赶在了条目之前";
    APPLIED_BEFORE_SNAPSHOT: "Entries overtake a snapshot", "条目赶在了快照之前";
    OLD_SNAPSHOT: "A server takes an old snapshot", "节点接受了过时的快照";
    COMMANDS_DIFFER: "Two servers apply different commands at one index", "两个节点在同一索引应用了不同的命令";

    COUNT_VOTES: "Count a vote only if the answer grants it. Count and begin to lead only while \
        you are the candidate of the term in which you asked.",
        "只有回复同意时才计票。只有自己仍是发起请求时那个任期的候选者，才可计票并成为 Leader。";
    KEEP_VOTE: "Clear the vote only when the term grows. Compare and clear under one lock.",
        "只在任期增大时清除投票。比较和清除要在同一次加锁内完成。";
    SAVE_READY: "A restart reads `RaftLocalState`. Write it for each new vote and last index, also \
        without a new `HardState`. Send the messages of a `Ready` after that.",
        "重启时读取的是 `RaftLocalState`。每当投票或最后的索引变化都要写入它，即使没有新的 `HardState`。\
        之后再发送 `Ready` 中的消息。";
    CHECK_VOTE: "Vote only if you have not voted in this term, or for the same candidate. \
        Look and vote under one lock.",
        "只有本任期尚未投票，或已投给同一候选者时，才可投票。检查和投票要在同一次加锁内完成。";
    VOTE_FOR_SELF: "A candidate votes for itself. Write this vote down, and keep it in its term.",
        "候选者要投票给自己。请记下这一票，并在该任期内保留它。";
    STEP_DOWN: "Become a follower whenever a message has a newer term. Change term and role under \
        one lock.",
        "只要消息中的任期更新，就转为 Follower。任期和角色要在同一次加锁内修改。";
    CHECK_ROLE: "Send only while you lead this term. If you wait for a lock or an answer, look \
        again afterwards.",
        "只在自己是该任期的 Leader 时发送。如果等待过锁或回复，之后要再检查一次。";
    COPY_ENTRIES: "A slice shares its memory with the log, so `copy` the entries. Do that only \
        while you still lead this term.",
        "切片与日志共用内存，所以要用 `copy` 复制条目，并且只在自己仍是该任期的 Leader 时复制。";
    COMPARE_LOGS: "Vote only if the candidate's last term is larger, or equal with a log that is \
        not shorter.",
        "只有候选者最后一条的任期更大，或任期相同且日志不更短时，才投票。";
    LEADER_APPENDS: "A leader only appends to its own log.", "Leader 只能向自己的日志追加条目。";
    COMPARE_PREVIOUS: "Take entries only if the index and the term of the entry before them match.",
        "只有前一条的索引和任期都匹配时，才接受条目。";
    COMPARE_AND_CUT: "Take entries only if the entry before them matches. If one conflicts, remove \
        it and all that follow.",
        "只有前一条匹配时才接受条目。如果某个条目冲突，删除它及其后的所有条目。";
    COMMIT_PROVED: "Commit at most the last entry that this message compared.",
        "最多提交到这条消息所比较过的最后一条。";
    CUT_CONFLICTS: "Remove entries only if one of them conflicts with the message.",
        "只有条目与消息冲突时才可以删除。";
    COUNT_COPIES: "Count a copy only if the answer belongs to this term, and never lower what a \
        follower has.",
        "只计入属于当前任期的回复，并且 matchIndex 不可倒退。";
    COUNT_NEW_ANSWERS: "After an answer, look whether you still lead the term in which you asked.",
        "收到回复后，检查自己是否仍是发出请求时那个任期的 Leader。";
    RESTART_FOR_VOTES: "Restart the timer only if you vote for the candidate, hear the leader, or \
        ask for votes yourself.",
        "只有投出选票、收到 Leader 的消息或自己发起选举时，才重置计时器。";
    COUNT_OWN_TERM: "The entry at the new commit index must have the leader's own term (figure 8 \
        of the paper).",
        "新提交索引处的条目必须属于 Leader 自己的任期（论文图 8）。";
    DROP_OLD_TERM: "A term only grows. Refuse a message of an older term. Compare and set the term \
        under one lock.",
        "任期只能增大。请拒绝任期更旧的消息。比较和设置任期要在同一次加锁内完成。";
    TAKE_LARGER: "Keep the larger commit index. A message can be late or short, and a new leader \
        can know less.",
        "保留较大的提交索引。消息可能迟到或不含全部条目，新 Leader 知道的也可能更少。";
    APPLY_COMMITTED: "Apply entries only up to the commit index.", "最多应用到提交索引。";
    SAVE_AND_RESTORE: "Save term, vote and log before you answer or ask for votes, and restore \
        them at the start.",
        "回复或请求投票之前保存任期、投票和日志，并在启动时恢复它们。";
    RESTORE_TERM: "Write the term with the state, read it back, and do not overwrite it at the \
        start.",
        "把任期随状态写入并读回，不要在启动时覆盖它。";
    RESTORE_VOTE: "Write the vote with the state, read it back, and do not clear it at the start.",
        "把投票随状态写入并读回，不要在启动时清除它。";
    SAVE_FIRST: "Save the state before you answer.", "回复之前先保存状态。";
    APPLY_ONCE: "Apply each entry once and in order. Send entries and snapshots from one \
        goroutine.",
        "按顺序把每个条目应用一次，并用同一个 goroutine 发送条目和快照。";
    SKIP_OLD_SNAPSHOT: "Install a snapshot only if it ends after the commit index. Send snapshots \
        from one goroutine, in their order.",
        "只有快照止于提交索引之后时，才接受它。请用同一个 goroutine 按顺序发送快照。";
    SNAPSHOT_IN_ORDER: "Send snapshots and entries from one goroutine, in their order.",
        "用同一个 goroutine 按顺序发送快照和条目。";
    APPLY_SNAPSHOT: "After a snapshot, go on with the entry after it.", "应用快照之后，从其后的条目继续。";

    HEARTBEAT: "A heartbeat of {0}", "{0} 的心跳";
    APPEND: "An append of {0}", "{0} 的日志追加";
    VOTE_REQUEST: "A vote request of {0}", "{0} 的投票请求";
    SNAPSHOT: "A snapshot of {0}", "{0} 的快照";
    MESSAGE: "A message of {0}", "{0} 的消息";

    VOTES: "{0} votes for {1}", "{0} 投票给 {1}";
    CLEARS_VOTE: "{0} clears its vote", "{0} 清除了投票记录";
    FORGOT_VOTE: "{0} has no such vote in term {1}", "{0} 在任期 {1} 没有这一票";
    SAYS_YES: "{0} says yes to {1}, and has not saved it", "{0} 尚未保存就向 {1} 回复了同意";
    LEADS: "{0} leads term {1}", "{0} 成为任期 {1} 的 Leader";
    STILL_LEADS: "{0} enters term {1} and still leads", "{0} 进入任期 {1}，仍以 Leader 自居";
    BRINGS_LEADER: "{0} brings term {1}, and {2} still leads", "{0} 带来任期 {1}，而 {2} 仍以 Leader 自居";
    STEPS_DOWN: "{1} is no leader any more", "{1} 不再是 Leader";
    DEPOSES: "{0} deposes {1}", "{0} 使 {1} 下台";
    SENDS: "{0} sends as the leader of term {1}", "{0} 以任期 {1} 的 Leader 身份发送消息";
    HAS_ANSWER: "{0} gets an answer of {1}", "{0} 收到 {1} 的回复";
    HAS_ANSWER_OF: "{0} gets the answer of {1} to a request of term {2}",
        "{0} 收到 {1} 对任期 {2} 请求的回复";
    BELIEVES: "{0} writes down that {1} has the entries up to {2}", "{0} 记下 {1} 拥有直到 {2} 的条目";
    RESTARTS_TIMER: "{0} restarts its election timer", "{0} 重置了选举计时器";
    REFUSES_VOTE: "{0} refuses to vote for {1}", "{0} 拒绝投票给 {1}";
    ENTERS_TERM: "{0} sets the term to {1}", "{0} 把任期设为 {1}";
    HAS_OWN_TERM: "{0} is in term {1}", "{0} 处于任期 {1}";
    COMES_BACK: "{0} comes back in term {1}", "{0} 回来时处于任期 {1}";
    RESTARTS: "{0} restarts", "{0} 重启";
    LOG_ENDS: "{0} asks for votes. Its log ends with entry {1} of term {2}",
        "{0} 请求投票。它的日志止于任期 {2} 的条目 {1}";
    LOG_EMPTY: "{0} asks for votes. Its log is empty", "{0} 请求投票。它的日志是空的";
    LOG_ENDS_AT: "The log of {0} ends at {1}", "{0} 的日志止于 {1}";
    HAS_TERM: "{0} has an entry of term {1}", "{0} 有任期 {1} 的条目";
    HAS_ENTRY: "{0} has entry {1} of term {2}", "{0} 有任期 {2} 的条目 {1}";
    LOSES: "{0} no longer has entry {1}", "{0} 不再拥有条目 {1}";
    REMOVES: "{0} removes entry {1} of {2}", "{0} 删除了 {2} 的条目 {1}";
    COMMITS: "{0} commits entry {1}", "{0} 提交条目 {1}";
    COMMIT_FALLS: "{0} lowers its commit index to {1}", "{0} 把提交索引降到 {1}";
    COMMIT_FALLS_TO_NONE: "{0} lowers its commit index to before the first entry",
        "{0} 把提交索引降到第一个条目之前";
    APPLIED_FALLS: "{0} lowers its applied index to {1}", "{0} 把应用索引降到 {1}";
    APPLIES: "{0} applies entry {1}", "{0} 应用条目 {1}";
    TAKES_SNAPSHOT: "{0} replaces its log by a snapshot that ends at {1}",
        "{0} 用止于 {1} 的快照替换了日志";
    APPLIES_SNAPSHOT: "{0} applies a snapshot that ends at {1}", "{0} 应用止于 {1} 的快照";
    REFUSES: "{0} refuses what {1} sends", "{0} 拒绝 {1} 发送的日志";
    REFUSES_AFTER: "{0} refuses what {1} sends after entry {2}", "{0} 拒绝 {1} 在条目 {2} 之后发送的日志";

    STEPS: "Step by step", "经过";
    STANDSTILL: "Where it stands still", "停在哪里";
    LIST: ", ", "、";
    KIND_NOBODY_ASKS: "Nobody who could win asks for votes", "有可能当选的节点都不请求投票";
    KIND_WINS_IN_VAIN: "The winner of an election does not act as the leader",
        "赢得选举的节点没有行使 Leader 的职责";
    KIND_VOTERS_NEVER_ASK: "Voters refuse and never ask for votes themselves",
        "节点拒绝投票，自己却从不发起选举";
    KIND_NOBODY_WINS: "Nobody wins an election", "没有节点赢得选举";
    KIND_NEEDS_REMOVED: "A candidate needs the vote of a removed peer", "候选者需要已移除 peer 的选票";
    KIND_LEADERS_CHANGE: "Leaders change all the time", "Leader 不断更换";
    KIND_LEADER_REFUSED: "Followers refuse the same entries again and again", "Follower 反复拒绝同样的条目";
    KIND_LEADER_UNHEARD: "A leader gets no answers", "Leader 收不到回复";
    KIND_NOTHING_COMMITTED: "A leader commits nothing", "Leader 一直无法提交";
    KIND_WORKER_WAITS: "The worker of a store stands still", "有 store 的 worker 停住不动";
    WORKER_WAITS: "{0} stands still and answers nobody", "{0} 停住不动，不再回答任何请求";
    DONE_TWICE: "It calls `Callback.Done` a second time for one request, and nobody takes the \
        answer.",
        "它对同一个请求第二次调用 `Callback.Done`，而没有人接收。";
    SENDS_IN_VAIN: "It sends to a channel, and nobody receives.", "它向 channel 发送，但无人接收。";
    HEARS_NOBODY: "It waits for a channel, and nobody sends.", "它在等待 channel，但无人发送。";
    WANTS_LOCK: "It waits for a lock that stays locked.", "它在等一把一直被占用的锁。";
    WAITS: "Go says that it waits: {0}.", "Go 显示它在等待：{0}。";
    KIND_NOT_APPLIED: "Committed entries are not applied", "已提交的条目没有被应用";

    NOBODY_LEADS: "Nobody leads", "没有 Leader";
    NOBODY_ASKS: "No server that reaches a majority asks for votes.", "能连通多数节点的节点都没有请求投票。";
    WINS_IN_VAIN: "{0} wins the election of term {1} in vain", "{0} 赢得了任期 {1} 的选举，却没有结果";
    SENDS_NOTHING: "{0} has a majority of the votes, and sends no heartbeat with term {1}. Lead as \
        soon as a majority has voted, and do not wait for the other answers.",
        "{0} 获得了多数选票，却没有发送带有任期 {1} 的心跳。获得多数选票后应立即成为 Leader，不要等待其余回复。";
    VOTERS_NEVER_ASK: "{0} asks for votes in {1} {1|term|terms}. {2} {3|refuses|refuse}, and never \
        {3|asks|ask}. A refused request must not restart the election timer.",
        "{0} 在 {1} 个任期请求投票。{2} 拒绝投票，自己却从不请求（共 {3} 个）。被拒绝的请求不应重置选举计时器。";
    NOBODY_WINS: "{0} {2|asks|ask} for votes in {1} {1|term|terms}, and nobody gets enough.",
        "{0}（共 {2} 个）在 {1} 个任期请求投票，但都没有获得足够的选票。";
    NEEDS_REMOVED: "{0} needs the vote of {1}. {1} has left the region, and {0} has not applied \
        that. A leader should hand over the lead before it is removed.",
        "{0} 需要 {1} 的选票。{1} 已离开该 Region，而 {0} 尚未应用这一变更。Leader 应先转移领导权，再被移除。";
    LEADERS_CHANGE: "{0} leaders in 5 seconds", "5 秒内有 {0} 个 Leader";
    LEADERS_DETAIL: "Each one is soon followed by the next.", "每个 Leader 很快就被下一个取代。";
    COMMITS_NOTHING: "{0} leads and commits nothing", "{0} 是 Leader，却无法提交";
    SAME_PREVIOUS: "{0} {1|refuses|refuse} what it sends, {2} {2|time|times}. The entry before it \
        stays {3}.",
        "{0}（共 {1} 个）拒绝它发送的日志，已有 {2} 次。前一条的索引一直是 {3}。";
    SAME_ENTRIES: "{0} {1|refuses|refuse} what it sends, {2} {2|time|times}.",
        "{0}（共 {1} 个）拒绝它发送的日志，已有 {2} 次。";
    UNHEARD: "{0} gets no answer.", "{0} 收不到回复。";
    ACCEPTED_ONLY: "{0} {1|accepts|accept} what it sends, and its commit index stays {2}.",
        "{0}（共 {1} 个）接受它发送的日志，而它的提交索引一直是 {2}。";
    COMMIT_STAYS: "Its commit index stays {2}.", "它的提交索引一直是 {2}。";
    NOT_APPLIED: "{0} does not apply what it has committed", "{0} 没有应用已提交的条目";
    NOT_APPLIED_DETAIL: "It has committed up to entry {1}, and applied up to {2}.",
        "已提交到条目 {1}，只应用到 {2}。";
}

#[cfg(test)]
mod tests {
    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        crate::texts::check(super::ALL);
    }
}
