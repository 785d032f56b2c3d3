//! What *Why?* says, in both languages.

use i18n::Lang;

use crate::texts::{Text, texts};
use crate::trace::outcome::name;

/// A sentence in both languages, so that an answer stays when the language changes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sentence {
    en: String,
    zh: String,
}

impl Sentence {
    /// The sentence in one language.
    #[must_use]
    pub fn say(&self, lang: Lang) -> &str {
        match lang {
            Lang::En => &self.en,
            Lang::Zh => &self.zh,
        }
    }
}

/// A value in a sentence.
pub(super) trait Word {
    fn word(&self, lang: Lang) -> String;
}

/// A server: `S2`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Name(pub(super) u32);

/// Servers: `S0, S1 and S4`.
#[derive(Debug, Clone)]
pub(super) struct Names(pub(super) Vec<u32>);

impl Word for u64 {
    fn word(&self, _: Lang) -> String {
        self.to_string()
    }
}

impl Word for Sentence {
    fn word(&self, lang: Lang) -> String {
        self.say(lang).to_owned()
    }
}

impl Word for Name {
    fn word(&self, _: Lang) -> String {
        name(self.0)
    }
}

impl Word for Names {
    fn word(&self, lang: Lang) -> String {
        let names: Vec<String> = self.0.iter().map(|server| name(*server)).collect();
        match names.as_slice() {
            [] => String::new(),
            [one] => one.clone(),
            [first @ .., last] => AND.with(lang, &[&first.join(COMMA.plain(lang)), last]),
        }
    }
}

pub(super) fn say(text: Text, values: &[&dyn Word]) -> Sentence {
    let say = |lang| {
        let words: Vec<String> = values.iter().map(|value| value.word(lang)).collect();
        text.with(lang, &words.iter().map(String::as_str).collect::<Vec<_>>())
    };
    Sentence {
        en: say(Lang::En),
        zh: say(Lang::Zh),
    }
}

texts! {
    AND: "{0} and {1}", "{0} 和 {1}";
    COMMA: ", ", "、";
    NO_STATE: "The trace tells no state of {0} before this moment.",
        "在此之前，轨迹里没有 {0} 的状态。";
    IS_DOWN: "{0} is down, because it was crashed and has not started since.",
        "{0} 已宕机：它崩溃后还没有重新启动。";
    CRASHES: "{0} crashes.", "{0} 崩溃。";

    LEADS_BY_VOTES: "{0} leads because {1} voted for it.", "{0} 是 Leader，因为 {1} 投票给了它。";
    LEADS_ALONE: "{0} leads because it is the only voter.", "{0} 是 Leader，因为它是唯一的投票者。";
    LEADS_BY_FEW: "{0} leads term {1} with at most {2} of {3} votes. That is no majority.",
        "{0} 在任期 {1} 最多只有 {2} 票（共 {3} 票）就成了 Leader，没有过半。";
    LEADS_UNKNOWN: "{0} leads term {1}. Which votes it counted is unknown.",
        "{0} 是任期 {1} 的 Leader。它计入了哪些选票，无从得知。";
    LEADS_UNELECTED: "{0} leads term {1} without an election. It had won term {2} or an older one.",
        "{0} 未经选举就成了任期 {1} 的 Leader。它赢得的是任期 {2} 或更早的任期。";
    KEEPS_ROLE: "{0} enters term {1} and keeps its role.", "{0} 进入任期 {1}，却保留了原来的角色。";
    BEGINS_TO_LEAD: "{0} becomes the leader of term {1}.", "{0} 成为任期 {1} 的 Leader。";
    LATE_VOTE: "A vote of {0} arrives, but it is one for term {1}. Whether it counts is unknown.",
        "{0} 的选票到达，但它属于任期 {1}。它是否被计入，无从得知。";
    GETS_NEWER_TERM: "{0} gets term {1} in a message of {2}, and has not stepped down since.",
        "{0} 从 {2} 的消息里收到任期 {1}，此后没有退位。";
    MISSES_NEWER_TERM: "{0} enters term {1}. No message with a newer term has reached {2}.",
        "{0} 进入任期 {1}。还没有带着更新任期的消息到达 {2}。";

    HAS_VOTES: "{0} asks for votes in term {1}. It has {2} {2|vote|votes}, its own included.",
        "{0} 正在任期 {1} 拉票。算上自己的一票，它有 {2} 票。";
    HEARS_LAST: "{0} hears {1} for the last time so far.", "{0} 最近一次收到 {1} 的消息。";
    ASKS: "{0} begins an election in term {1}. Its timer is unknown: a trace has none.",
        "{0} 在任期 {1} 发起选举。它的计时器无从得知：轨迹里没有计时器。";
    TO_CRASHED: "{0} gets no answer: {1} is down.", "{0} 得不到应答：{1} 已宕机。";
    LINK_CUT: "{0} gets no answer of {1}: the link is cut.", "{0} 得不到 {1} 的应答：链路已断开。";
    REQUEST_LOST: "The request of {0} to {1} is lost.", "{0} 发给 {1} 的请求丢失了。";
    ANSWER_LOST: "The answer of {1} to {0} is lost.", "{1} 给 {0} 的应答丢失了。";
    NO_ANSWER_YET: "{0} has no answer of {1} yet.", "{0} 还没有收到 {1} 的应答。";

    FOLLOWS: "{0} follows {1}, because it has a message of this leader from term {2}.",
        "{0} 跟随 {1}，因为它收到了这个 Leader 在任期 {2} 的消息。";
    FOLLOWS_NOBODY: "{0} is in term {1}, and no leader of this term has reached it.",
        "{0} 处于任期 {1}，还没有这个任期的 Leader 联系过它。";
    STARTS_IN: "The first known state of {0} in this life has term {1}.",
        "{0} 本次启动后最早已知的状态处于任期 {1}。";
    TERM_BY_REQUEST: "{0} takes term {1} from a request of {2}.", "{0} 从 {2} 的请求得到任期 {1}。";
    TERM_BY_ANSWER: "{0} takes term {1} from an answer of {2}.", "{0} 从 {2} 的应答得到任期 {1}。";
    ENTERS_TERM: "{0} enters term {1}.", "{0} 进入任期 {1}。";
    STEPS_DOWN: "{0} stops to lead.", "{0} 不再是 Leader。";

    VOTED_FOR: "In term {1}, {0} voted for {2}.", "在任期 {1}，{0} 投票给了 {2}。";
    NOBODY_ASKED: "No request for a vote in term {1} has reached {0}.",
        "还没有任期 {1} 的拉票请求到达 {0}。";
    REFUSED_ALL: "In term {1}, {0} has refused all who asked.",
        "在任期 {1}，{0} 拒绝了所有拉票者。";
    VOTE_UNKNOWN: "What {0} answered in term {1} is unknown.", "{0} 在任期 {1} 如何应答，无从得知。";
    VOTES: "{0} votes for {1}.", "{0} 投票给 {1}。";
    VOTES_ALTHOUGH: "{0} votes for {1}, although {2}.", "{0} 投票给 {1}，尽管{2}。";
    REFUSES: "{0} refuses {1}: {2}.", "{0} 拒绝 {1}：{2}。";
    REFUSES_UNKNOWN: "{0} refuses {1}. The reason is unknown.", "{0} 拒绝 {1}。原因无从得知。";
    ANSWER_UNKNOWN: "{0} answers {1}. Whether it says yes is unknown.",
        "{0} 应答了 {1}。它是否同意，无从得知。";
    HAS_NEWER_TERM: "it is in term {0} already", "它已经处于任期 {0}";
    HAS_VOTED: "it has voted for {0} in this term", "它在这个任期已经投票给了 {0}";
    HAS_NEWER_LOG: "its log is newer. It ends with entry {0} of term {1}, and that of {2} with \
        entry {3} of term {4}",
        "它的日志更新：它的最后一条是任期 {1} 的条目 {0}，而 {2} 的是任期 {4} 的条目 {3}";

    COMMIT_UNKNOWN: "The commit index of {0} is unknown.", "{0} 的提交索引无从得知。";
    ALL_COMMITTED: "{0} has committed up to index {1}, and its log has nothing after it.",
        "{0} 已提交到索引 {1}，它的日志里没有更多条目。";
    WAITS_FOR_LEADER: "{0} has committed up to index {1}. It does not lead, so it must learn more \
        from a leader.",
        "{0} 已提交到索引 {1}。它不是 Leader，所以要等 Leader 告知新的提交索引。";
    NO_MAJORITY: "{0} cannot commit entry {1}: it is only on {2}.",
        "{0} 不能提交条目 {1}：只有 {2} 有它。";
    OLDER_TERM: "{0} cannot commit entry {1}, which is on {2}. It is of term {3}, and must wait \
        for an entry of the leader's own term.",
        "{0} 不能提交条目 {1}，尽管 {2} 有它。它属于任期 {3}，必须等 Leader 当前任期的条目。";
    NOT_COMMITTED_YET: "Entry {1} is on {2}, and {0} has not committed it yet. What it has \
        counted is unknown.",
        "{2} 有条目 {1}，{0} 还没有提交它。它数到了几份，无从得知。";
    STARTS_WITH: "The first known state of {0} in this life has the commit index {1}.",
        "{0} 本次启动后最早已知的提交索引是 {1}。";
    COMMITS: "{0} leads term {3} and commits entry {1} of term {2}, which is on {4}.",
        "{0} 是任期 {3} 的 Leader，提交了任期 {2} 的条目 {1}。{4} 有这个条目。";
    TAKES_COMMIT: "{0} sets its commit index to {1} while it handles a request of {2}.",
        "{0} 在处理 {2} 的请求时把提交索引设为 {1}。";
    SETS_COMMIT: "{0} sets its commit index to {1}.", "{0} 把提交索引设为 {1}。";
    REFUSES_ENTRIES: "{1} refuses the newest request of {0}.", "{1} 拒绝了 {0} 最新的请求。";
    NOT_SENT: "{1} answers the newest request of {0}, and still lacks the entry.",
        "{1} 应答了 {0} 最新的请求，但仍然没有这个条目。";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        crate::texts::check(ALL);
    }
}
