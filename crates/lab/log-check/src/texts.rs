//! What the report says, in both languages. `{0}` is the first value, and so on. `{0|line|lines}`
//! is the word that fits the first value, for one or for many.

use i18n::Lang;

/// A text in both languages.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Text {
    pub(crate) en: &'static str,
    pub(crate) zh: &'static str,
}

impl Text {
    /// The text without values.
    pub(crate) const fn plain(self, lang: Lang) -> &'static str {
        match lang {
            Lang::En => self.en,
            Lang::Zh => self.zh,
        }
    }

    /// The text with its values.
    pub(crate) fn with(self, lang: Lang, values: &[&str]) -> String {
        let mut text = String::new();
        let mut left = self.plain(lang);
        while let Some((before, after)) = left.split_once('{') {
            text += before;
            let (hole, after) = after.split_once('}').unwrap_or((after, ""));
            let (number, words) = hole.split_once('|').unwrap_or((hole, ""));
            let nth: usize = number.parse().unwrap_or(usize::MAX);
            let value = values.get(nth).copied().unwrap_or_default();
            text += match words.split_once('|') {
                Some((one, _)) if value == "1" => one,
                Some((_, many)) => many,
                None => value,
            };
            left = after;
        }
        text + left
    }
}

macro_rules! texts {
    ($($name:ident: $en:literal, $zh:literal;)*) => {
        $(pub(crate) const $name: Text = Text { en: $en, zh: $zh };)*
        #[cfg(test)]
        const ALL: &[(&str, Text)] = &[$((stringify!($name), $name)),*];
    };
}
pub(crate) use texts;

texts! {
    TWO_LEADERS: "{0} and {1} both lead term {2}", "{0} 和 {1} 都是任期 {2} 的 Leader";
    VOTED_TWICE: "{0} votes twice in term {2}: for {3}, then for {4}",
        "{0} 在任期 {2} 投了两次票：先投给 {3}，又投给 {4}";
    VOTE_FORGOTTEN: "{0} voted for {3} in term {2}, and forgets it in the same term",
        "{0} 在任期 {2} 投给了 {3}，却在同一任期内忘记了这一票";
    OTHERS_VOTES: "{0} leads term {2}, but its vote of that term went to {3}",
        "{0} 是任期 {2} 的 Leader，但它在该任期把票投给了 {3}";
    OLDER_LOG: "{0} votes for a log that ends before its own: term {4}, index {5}, not term {2}, \
        index {3}",
        "{0} 把票投给了比自己旧的日志：对方止于任期 {4}、索引 {5}，自己止于任期 {2}、索引 {3}";
    LEADER_CHANGED_LOG: "{0} leads term {2}, and its own entry {3} is lost or changed",
        "{0} 是任期 {2} 的 Leader，但它自己的日志条目 {3} 丢失或被改写";
    TERM_BEGINS_TWICE: "the entries of term {2} begin at index {3} on {0}, and at {4} on {1}",
        "任期 {2} 的日志在 {0} 上从索引 {3} 开始，在 {1} 上却从 {4} 开始";
    LACKS_COMMITTED: "{2} leads term {3} without entry {4}, which {5} had committed before",
        "{2} 是任期 {3} 的 Leader，却没有 {5} 先前已提交的条目 {4}";
    COMMITTED_TWICE: "entry {2} is committed twice: with term {3} on {0}, with term {4} on {1}",
        "条目 {2} 被提交了两次：在 {0} 上任期为 {3}，在 {1} 上任期为 {4}";
    COMMITTED_REPLACED: "{0} replaces entry {2}, which it had committed: first of term {3}, then \
        of term {4}",
        "{0} 改写了自己已提交的条目 {2}：先是任期 {3}，后是任期 {4}";
    COMMITTED_LOST: "{0} loses entry {2}, which it had committed", "{0} 丢失了自己已提交的条目 {2}";
    OLD_TERM: "{0} leads term {2} and commits up to entry {3}, which is of term {4}",
        "{0} 是任期 {2} 的 Leader，却提交到了任期 {4} 的条目 {3}";
    TERM_FELL: "the term of {0} falls from {2} to {3}", "{0} 的任期从 {2} 倒退到 {3}";
    COMMIT_FELL: "the commit index of {0} falls from {2} to {3}", "{0} 的提交索引从 {2} 倒退到 {3}";
    BEYOND_LOG: "{0} has committed up to {2}, but its log ends at {3}",
        "{0} 已提交到 {2}，但它的日志止于 {3}";
    APPLIED_BEYOND: "{0} has applied up to {2}, but committed only up to {3}",
        "{0} 已应用到 {2}，却只提交到 {3}";
    DATA_DIFFER: "{0} and {1} have both applied {2} {2|entry|entries}, and their data differ",
        "{0} 和 {1} 应用了相同的 {2} 条日志，数据却不同";

    FEW_VOTES: "{0} leads term {2} with at most {3} of {4} votes",
        "{0} 是任期 {2} 的 Leader，却最多只有 {3} 张选票（共 {4} 个节点）";
    STAYS_LEADER: "{0} leads term {2}, enters term {3}, and goes on to lead",
        "{0} 是任期 {2} 的 Leader，进入任期 {3} 后仍以 Leader 自居";
    SENDS_WITHOUT_LEADING: "{0} sends as the leader of term {2}, which it does not lead",
        "{0} 以任期 {2} 的 Leader 身份发送消息，但它并不是该任期的 Leader";
    SENT_NEWER: "{0} sends an entry of term {3} as the leader of term {2}",
        "{0} 以任期 {2} 的 Leader 身份发送了任期 {3} 的条目";
    FEW_HOLDERS: "{0} commits entry {2}, which only {3} of {4} servers have",
        "{0} 提交了条目 {2}，但 {4} 个节点中只有 {3} 个拥有它";
    OLD_ANSWER: "{0} gets an answer of term {5}, and commits entry {2}, which only {3} of {4} \
        servers have",
        "{0} 收到任期 {5} 的旧回复后提交了条目 {2}，但 {4} 个节点中只有 {3} 个拥有它";
    OUTDATED_ANSWER: "{0} leads term {2}, and counts an answer of {1} to a request of term {3}",
        "{0} 是任期 {2} 的 Leader，却计入了 {1} 对任期 {3} 请求的回复";
    TIMER_RESTARTED: "{0} refuses to vote for {1} in term {2}, and restarts its election timer",
        "{0} 在任期 {2} 拒绝投票给 {1}，却重置了选举计时器";
    OTHERS_LOST: "{1} loses entry {2}, which {3} had committed", "{1} 丢失了 {3} 已提交的条目 {2}";
    VOTE_UNSAVED: "{0} votes for {3} in term {2}, and answers without saving the vote",
        "{0} 在任期 {2} 投给 {3}，没有保存这一票就回复了";
    ENTRY_UNSAVED: "{0} accepts entry {2} of term {3}, and answers without saving it",
        "{0} 接受任期 {3} 的条目 {2}，没有保存就回复了";
    TERM_NOT_SAVED: "{0} forgets its term in a restart: {2}, then {3}",
        "{0} 重启后忘记了自己的任期：先是 {2}，后是 {3}";
    WITHOUT_REGION: "{0} is a new peer without a region, and leads term {2}",
        "{0} 是尚无 Region 的新 peer，却成为任期 {2} 的 Leader";
    TERM_NOT_RESTORED: "{0} saved its state in term {2}, and restarts in term {3}",
        "{0} 在任期 {2} 保存了状态，重启后却处于任期 {3}";
    VOTE_NOT_SAVED: "{0} voted for {3} in term {2}, and forgets it in a restart",
        "{0} 在任期 {2} 投给了 {3}，重启后却忘记了这一票";
    VOTE_NOT_RESTORED: "{0} voted for {3} in term {2}, saved its state, and restarts without the \
        vote",
        "{0} 在任期 {2} 投给了 {3} 并保存了状态，重启后却没有这一票";
    ENTRY_NOT_SAVED: "{0} accepted entry {2} of term {3}, and forgets it in a restart",
        "{0} 接受了任期 {3} 的条目 {2}，重启后却丢失了它";
    APPLIED_AGAIN: "{0} applies entry {2} twice: it had applied up to {3}",
        "{0} 重复应用了条目 {2}：它已应用到 {3}";
    APPLIED_GAP: "{0} applies entry {3} without entry {2}", "{0} 没有应用条目 {2} 就应用了条目 {3}";
    APPLIED_AFTER_SNAPSHOT: "{0} applies entry {2} after a snapshot that ends at {3}",
        "{0} 在应用止于 {3} 的快照之后又应用了条目 {2}";
    APPLIED_BEFORE_SNAPSHOT: "{0} applies entry {2} before the snapshot that ends at {3}",
        "{0} 在应用止于 {3} 的快照之前就应用了条目 {2}";
    OLD_SNAPSHOT: "{0} goes back to a snapshot that ends at {2}, and had reached entry {3}",
        "{0} 退回到止于 {2} 的快照，而它已到达条目 {3}";
    COMMANDS_DIFFER: "{0} and {1} apply different commands at index {2}",
        "{0} 和 {1} 在索引 {2} 应用了不同的命令";

    CAUSE_VOTES: "The vote is cleared without a new term. Or the code lets go of the lock between \
        looking at the vote and giving it.",
        "任期不变，投票却被清除。或者查看投票与投出票之间放开了锁。";
    CAUSE_LEADERS: "Votes of an older term are counted, or a server votes twice in one term.",
        "把旧任期的选票也计入，或者有节点在同一任期投了两次票。";
    CAUSE_OLDER_LOG: "The vote compares lengths of logs only. The last term comes first, and then \
        the last index.",
        "投票时只比较了日志长度。应先比较最后一条的任期，再比较索引。";
    CAUSE_OTHERS_VOTES: "Votes that were won in an older term make a leader of the new one. The \
        code lets go of the lock between counting a vote and becoming the leader.",
        "旧任期赢得的选票让节点成为了新任期的 Leader。计票与成为 Leader 之间放开了锁。";
    CAUSE_LEADER_LOG: "A deposed leader sends its entries with the new term, and the new leader \
        takes them. Or a late reply cuts its log.",
        "已下台的 Leader 用新任期发送自己的日志，被新 Leader 接受。或者迟到的回复截断了日志。";
    CAUSE_REPLACED: "A deposed leader sends its entries with the new term. Or a follower takes \
        entries without comparing the one before.",
        "已下台的 Leader 用新任期发送自己的日志。或者 Follower 没有比较前一条就接受了条目。";
    CAUSE_PREV: "A follower appends without comparing the term of the entry before, or a deposed \
        leader sends its entries with the new term.",
        "Follower 追加前没有比较前一条的任期，或者已下台的 Leader 用新任期发送自己的日志。";
    CAUSE_COMMIT: "A follower commits up to the leader's commit index, although its own entries \
        there were never compared.",
        "Follower 按 Leader 的提交索引提交，而自己那里的条目从未比较过。";
    CAUSE_CUT: "A late, short append cuts the log. Only a conflicting entry may do that.",
        "一次迟到的短追加截断了日志。只有发生冲突的条目才可以截断。";
    CAUSE_OLD_TERM: "A leader may count replicas only for entries of its own term (figure 8 of the \
        paper).",
        "Leader 只能对自己任期的条目计数（论文图 8）。";
    CAUSE_FELL: "A late message overwrites a newer value. Take the larger one.",
        "迟到的消息覆盖了较新的值。应取较大者。";
    CAUSE_BEYOND: "Commit at most the last entry that the leader's message proved. If only the \
        line is wrong, print true indexes after a snapshot.",
        "最多提交到 Leader 消息所证实的最后一条。如果只是打印有误，快照之后请打印真实索引。";
    CAUSE_APPLY: "Entries are skipped or applied twice, or the data depends on more than the log.",
        "有条目被跳过或重复应用，或者数据还取决于日志以外的东西。";

    CAUSE_FEW_VOTES: "Old answers or refusals are counted as votes.", "把旧的回复或拒绝也计作选票。";
    CAUSE_STAYS_LEADER: "A newer term does not make the leader a follower.",
        "收到更新的任期时，Leader 没有转为 Follower。";
    CAUSE_DEPOSED: "A deposed leader goes on, with the new term in its messages.",
        "已下台的 Leader 仍在发送，并在消息中使用了新任期。";
    CAUSE_SLICE: "The message shares its entries with the log, which changes before they are sent. \
        Or its sender does not check again that it still leads.",
        "消息与日志共用同一份条目，而日志在发送之前发生了变化；或者发送者没有再次确认自己仍是 Leader。";
    CAUSE_FEW_HOLDERS: "An old answer raises the match index, or a follower has cut its log since.",
        "旧的回复抬高了 matchIndex，或者 Follower 之后截断了日志。";
    CAUSE_TIMER: "Servers that cannot win then keep the others from asking for votes.",
        "这样，无法当选的节点会阻止其他节点发起选举。";
    CAUSE_NOT_RESTORED: "The field is not written with the state, not read back, or overwritten \
        at the start.",
        "该字段没有随状态写入、没有读回，或者在启动时被覆盖。";
    CAUSE_OUTSIDER: "A new peer has no members until its snapshot comes. Let only members \
        campaign, and do not add a peer to its own `Prs`.",
        "新 peer 在收到快照之前没有任何成员。只允许成员发起选举，也不要把 peer 加入它自己的 `Prs`。";
    CAUSE_NOT_SAVED: "The state is not saved before the answer leaves.", "在发出回复之前没有保存状态。";

    BROKEN: "This log breaks a rule", "这份日志违反了一条规则";
    LOOKS_BROKEN: "This log looks as if it breaks a rule", "这份日志看起来违反了一条规则";
    SOUND: "No rule is broken in what was judged: {0}", "已判断的内容没有违反规则：{0}";
    TEST_FAILED: "A test failed, and this log does not show why", "有测试未通过，而这份日志看不出原因";
    STOOD_STILL: "A test failed: {0}", "有测试未通过：{0}";
    OPEN: "This log does not tell whether a rule is broken", "从这份日志无法得知是否违反了规则";
    PARTIAL: "Inconclusive: part of this log was not checked",
        "无结论：这份日志有一部分未经检查";
    NOTHING: "This log cannot be judged", "无法判断这份日志";
    KIT: "“Run your own Raft” tests your code itself, and names the line behind each bug.",
        "“运行自己的 Raft”直接测试你的代码，并指出每个错误背后的那一行。";
    COMMA: ", ", "、";

    LINES: "{0} {0|line|lines}", "{0} 行";
    STATE_LINES: "{0} state {0|line|lines}", "{0} 条状态行";
    CORE_LINES: "{0} {0|line|lines} of etcd or TiKV", "{0} 行 etcd 或 TiKV 日志";
    TRACED_LINES: "{0} {0|line|lines} of the kit", "{0} 行工具包记录";
    TERMS: "{0} {0|term|terms}", "{0} 个任期";
    SERVERS: "{0} {0|server|servers}", "{0} 个节点";
    GROUPS: "{0} Raft {0|group|groups}", "{0} 个 Raft 组";
    RUNS: "{0} {0|test|tests}", "{0} 个测试";

    AFTER: "Also in this log", "日志中还有";
    AT_LINE: "line {0}: {1}", "第 {0} 行：{1}";
    STOPPED: "Where it stopped", "停在哪里";
    COMMIT: "the last new commit is entry {0}, in line {1}", "最后一次新的提交是条目 {0}，在第 {1} 行";
    COMMIT_BEFORE: "the last new commit is entry {0}, {2} s before the end, in line {1}",
        "最后一次新的提交是条目 {0}，在结束前 {2} 秒，第 {1} 行";
    ELECTIONS: "terms with a leader: {0}, without one: {1}", "有 Leader 的任期 {0} 个，没有的 {1} 个";
    NO_LEADER: "nobody leads in the last {0} s", "最后 {0} 秒没有 Leader";
    BEHIND: "the log of {0} ends at {1}, before the last commit", "{0} 的日志止于 {1}，落后于最后的提交";

    JUDGED: "Judged", "已判断";
    JUDGED_VOTES: "one vote per term: {0} {0|vote|votes}", "每任期一票：{0} 张选票";
    JUDGED_WINS: "one leader per term: {0} {0|term|terms}", "每任期一个 Leader：{0} 个任期";
    JUDGED_LOGS: "log matching: {0} {0|log|logs}", "日志匹配：{0} 份日志";
    JUDGED_COMMITS: "committed entries stay: {0} {0|entry|entries}", "已提交的不变：{0} 个条目";
    JUDGED_SUMS: "equal entries, equal data: {0} {0|state|states}", "条目相同则数据相同：{0} 个状态";

    NOT_JUDGED: "Not judged", "未判断";
    NO_VOTES: "one vote per term: no line tells a vote with its term",
        "每任期一票：没有一行同时给出投票和任期";
    NO_WINS: "one leader per term: no line tells a leader with its term",
        "每任期一个 Leader：没有一行同时给出 Leader 和任期";
    NO_LOGS: "log matching, and what is committed: no line tells a whole log. Print state lines to \
        judge it",
        "日志匹配与已提交的内容：没有一行给出完整的日志。打印状态行即可判断";
    RENUMBERED: "entries: the log of a server ends before its commit index. Either its indexes \
        begin anew after a snapshot, or it lost committed entries. Print true indexes to judge it",
        "日志条目：有节点的日志止于它的提交索引之前。要么快照之后索引重新开始，要么它丢失了已提交的条目。\
        请打印真实索引以便判断";
    DOUBT_TERM: "anything: the term of {0} falls from {1} to {2}. Either it lost its disk, or two \
        clusters write into this file",
        "全部：{0} 的任期从 {1} 倒退到 {2}。要么它丢失了磁盘数据，要么有两个集群写入同一文件";
    DOUBT_NAME: "anything: two servers called {0} write at the same time. Add `group` to the \
        lines, or run one test at a time",
        "全部：有两个名为 {0} 的节点同时写入。请在行中加上 `group`，或者一次只运行一个测试";
    DOUBT_TESTS: "anything: two tests ran at the same time. Run one at a time",
        "全部：有两个测试同时运行。请一次只运行一个测试";
    TWO_GROUPS: "{0}. But they may belong to two Raft groups: add `group` to the lines",
        "{0}。但它们可能属于两个 Raft 组：请在行中加上 `group`";
    DOUBT_GROUPS: "anything: this test has several Raft groups. Add `group` to the lines",
        "全部：该测试有多个 Raft 组。请在行中加上 `group`";

    TESTS: "Tests in this log", "日志中的测试";
    TEST: "{0}: {1}, {2}", "{0}：{1}，{2}";
    PASSED: "passed", "通过";
    FAILED: "failed", "未通过";
    ENDED: "no result", "没有结果";
    UNNAMED: "a run without a name", "未命名的运行";
    NO_FINDING: "no broken rule found", "未发现违反规则";
    UNEXPLAINED: "its lines do not show why", "从日志行看不出原因";
    UNJUDGED: "not judged", "未判断";

    REMARKS: "Remarks", "备注";
    LIFELESS: "{0} state {0|line has|lines have} no `life`, and {0|was|were} not judged",
        "{0} 条状态行没有 `life`，未作判断";
    FIELD: "the field `{0}` has no meaning here ({1} {1|time|times})", "字段 `{0}` 在此没有意义（{1} 次）";
    LEFT_OUT: "{0} {0|file was|files were} not read: the limit is {1}",
        "有 {0} 个文件没有读取：最多 {1} 个";
    CUT: "{0} is longer than 256 MiB. Only its beginning was read", "{0} 超过 256 MiB，只读取了开头";
    TOO_MANY: "the log has too many tests or groups. The later ones were not checked",
        "日志中的测试或组太多，靠后的未经检查";
    CROWDED: "a group has more than 64 servers. The others were left out",
        "有一个组超过 64 个节点，其余的已忽略";
    LATE: "{0} {0|line comes|lines come} from servers of a test that was over", "有 {0} 行来自已结束测试的节点";
}

/// Both languages have every text, with the same values.
#[cfg(test)]
pub(crate) fn check(all: &[(&str, Text)]) {
    for (name, text) in all {
        let holes = |text: &str| {
            let holes = text.split('{').skip(1);
            let mut holes: Vec<String> = holes.map(|hole| hole[..1].to_owned()).collect();
            holes.sort_unstable();
            holes.dedup();
            holes
        };
        assert!(!text.en.is_empty() && !text.zh.is_empty(), "{name}");
        assert_eq!(holes(text.en), holes(text.zh), "{name}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        check(ALL);
    }

    #[test]
    fn values_take_their_places() {
        let text = AT_LINE.with(Lang::En, &["7", "S1 leads"]);
        assert_eq!(text, "line 7: S1 leads");
    }

    #[test]
    fn one_is_no_plural() {
        assert_eq!(LINES.with(Lang::En, &["1"]), "1 line");
        assert_eq!(LINES.with(Lang::En, &["21"]), "21 lines");
        assert_eq!(LINES.with(Lang::Zh, &["1"]), "1 行");
    }
}
