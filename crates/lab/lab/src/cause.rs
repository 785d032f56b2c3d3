//! Why a run is bad, and how this is said.

use i18n::Lang;
use log_check::trace::{BrokenRule, Code, Moment, Standstill};
use serde::{Deserialize, Serialize};

use crate::go_output::{Crash, KEEPS_LOCK, Waiting};

/// What is wrong with a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    /// A rule of Raft was broken. The test may have passed.
    Rule(Box<BrokenRule>),
    /// A server sends this request without a pause. Such a run is ended early.
    Flood(String),
    /// The program fell, or its test did not end.
    Crash(Crash),
    /// A function called itself until the stack was full. Absent if it is unknown.
    StackFull(Option<Code>),
    /// The program took too much memory.
    MemoryFull,
    /// A goroutine never lets others run, so nothing is known of the run.
    Hangs,
    /// No rule was broken, but the servers did not go on.
    Standstill(Box<Standstill>),
    /// The test failed, and nothing more is known.
    Failed,
    /// The program printed more at once than can be kept.
    OutputFull,
}

impl Cause {
    /// The same text for all runs of one bug: `A server votes twice in one term`.
    #[must_use]
    pub fn kind(&self, lang: Lang) -> String {
        let (en, zh) = match self {
            Self::Rule(broken) => return broken.kind(lang),
            Self::Standstill(standstill) => return standstill.kind(lang),
            Self::Crash(crash) if crash.wants_network() => (
                "The program asks for a real network, and there is none here",
                "程序需要真实网络，而这里没有",
            ),
            Self::Crash(Crash::Panic { code: None, .. }) => ("The program panics", "程序 panic"),
            Self::Crash(Crash::Panic { .. }) => ("A server panics", "有服务器 panic"),
            Self::Crash(Crash::NoMemory(_)) | Self::MemoryFull => {
                ("The servers take all memory", "服务器耗尽了内存")
            }
            Self::Crash(Crash::NoEnd(waiting)) if waiting.iter().any(Waiting::wants_lock) => {
                ("A server waits for a lock for ever", "有服务器永远在等锁")
            }
            Self::Crash(Crash::NoEnd(_)) => ("The test does not end", "测试无法结束"),
            Self::Crash(Crash::EpochRefused) => (
                "A store reports a higher ConfVer with the same peers",
                "store 报告了更大的 ConfVer，peer 却没有变化",
            ),
            Self::Flood(_) => (
                "A server sends requests without a pause",
                "有服务器不间断地发送请求",
            ),
            Self::StackFull(_) => ("A function calls itself without an end", "有函数无限递归"),
            Self::Hangs => (
                "A goroutine runs without an end",
                "有 goroutine 一直运行，从不让出",
            ),
            Self::Failed => ("The test fails", "测试失败"),
            Self::OutputFull => ("The program prints too much", "程序输出过多"),
        };
        text(lang, en, zh).to_owned()
    }

    /// What happened in this run: `S3 votes twice in term 1`.
    #[must_use]
    pub fn title(&self, lang: Lang) -> String {
        match self {
            Self::Rule(broken) => broken.title(lang),
            Self::Standstill(standstill) => standstill.title(lang),
            _ => self.kind(lang),
        }
    }

    /// More about it; empty if the title says all.
    #[must_use]
    pub fn detail(&self, lang: Lang) -> String {
        match self {
            Self::Rule(broken) => broken.advice(lang),
            Self::Standstill(standstill) => standstill.detail(lang),
            Self::Crash(crash) if crash.wants_network() => text(
                lang,
                "This says nothing about your Raft. Take out what opens a port, for example a \
                 profiler, and build again.",
                "这与你的 Raft 是否正确无关。请去掉打开端口的代码（例如性能分析器），然后重新构建。",
            )
            .to_owned(),
            Self::Crash(Crash::Panic { message, .. }) => message.clone(),
            Self::Crash(Crash::NoEnd(waiting)) if waiting.is_empty() => text(
                lang,
                "It is unknown in which line the test waits.",
                "无法确定测试停在哪一行。",
            )
            .to_owned(),
            Self::Crash(Crash::NoEnd(waiting)) => {
                let place = |one: &Waiting| format!("{}:{}", one.code.file, one.code.line);
                let all = waiting.iter().take(3);
                let all = all.map(|one| format!("{} {}", place(one), one.title(lang)));
                let (between, end) = text(lang, (". ", "."), ("；", "。"));
                all.collect::<Vec<_>>().join(between) + end
            }
            Self::Crash(Crash::NoMemory(_)) | Self::MemoryFull => text(
                lang,
                "A run may take 512 MB, and correct solutions need at most 150. Look for a list \
                 that only grows, or for goroutines that never end.",
                "每次运行最多可用 512 MB，正确的实现最多需要 150 MB。请查找只增不减的列表，或永不结束的 \
                 goroutine。",
            )
            .to_owned(),
            Self::StackFull(_) => text(
                lang,
                "Look for a function that calls itself, also through another one.",
                "请查找直接或间接调用自身的函数。",
            )
            .to_owned(),
            Self::Hangs => text(
                lang,
                "Somewhere a loop never waits. Look for a `for` without a sleep, a lock or a \
                 channel in it.",
                "某处循环从不等待。请查找没有 sleep、锁或 channel 的 `for` 循环。",
            )
            .to_owned(),
            Self::Crash(Crash::EpochRefused) => text(
                lang,
                "The scheduler repeats its requests. Raise `ConfVer` only if a peer comes or goes.",
                "调度器会重复发送请求。只有增加或移除了 peer，才增加 `ConfVer`。",
            ).to_owned(),
            Self::Flood(call) => flood(call, lang),
            Self::OutputFull => text(
                lang,
                "It printed more than 64 MB at once. This says nothing about your Raft. Turn off \
                 the debug output, and build again.",
                "它一次输出了超过 64 MB。这与你的 Raft 是否正确无关。请关闭调试输出，然后重新构建。",
            )
            .to_owned(),
            Self::Failed => String::new(),
        }
    }

    /// The student's line behind it; absent if none is known.
    #[must_use]
    pub fn code(&self) -> Option<&Code> {
        match self {
            Self::Rule(broken) => broken.line(),
            Self::Standstill(standstill) => standstill.line(),
            Self::Crash(Crash::Panic { code, .. } | Crash::NoMemory(code))
            | Self::StackFull(code) => code.as_ref(),
            Self::Crash(Crash::NoEnd(waiting)) => waiting.first().map(|one| &one.code),
            _ => None,
        }
    }

    /// What led there, one after the other; empty if that is unknown.
    #[must_use]
    pub fn moments(&self) -> &[Moment] {
        match self {
            Self::Rule(broken) => &broken.moments,
            Self::Standstill(standstill) => &standstill.moments,
            _ => &[],
        }
    }

    /// Whether both are the same bug: the same thing happened in the same line.
    #[must_use]
    pub fn is_same_bug(&self, other: &Self) -> bool {
        let line = |cause: &Self| cause.code().map(|code| (code.file.clone(), code.line));
        self.rank() == other.rank()
            && line(self) == line(other)
            && self.kind(Lang::En) == other.kind(Lang::En)
    }

    /// Which bugs are shown first: those that say most.
    #[must_use]
    pub const fn rank(&self) -> u8 {
        match self {
            Self::Rule(_) => 0,
            Self::Flood(_) => 1,
            Self::Crash(_) => 2,
            Self::StackFull(_) => 3,
            Self::MemoryFull => 4,
            Self::Hangs => 5,
            Self::Standstill(_) => 6,
            Self::Failed => 7,
            Self::OutputFull => 8,
        }
    }

    /// Whether a correct solution cannot cause it, however late messages are.
    #[must_use]
    pub const fn is_certain(&self) -> bool {
        match self {
            Self::Standstill(standstill) => standstill.is_certain(),
            Self::Failed => false,
            _ => true,
        }
    }
}

fn text<T>(lang: Lang, en: T, zh: T) -> T {
    match lang {
        Lang::En => en,
        Lang::Zh => zh,
    }
}

impl Waiting {
    /// Who waits, and for what: `Snapshot waits for a lock`.
    #[must_use]
    pub fn title(&self, lang: Lang) -> String {
        let (en, zh) = match self.state.as_str() {
            _ if self.wants_lock() => ("waits for a lock", "在等锁"),
            KEEPS_LOCK => ("takes a lock, and never unlocks it", "加锁后一直没有解锁"),
            "chan send" => (
                "sends to a channel, and nobody receives",
                "向 channel 发送，但无人接收",
            ),
            "chan receive" => (
                "waits for a channel, and nobody sends",
                "在等待 channel，但无人发送",
            ),
            "select" => ("waits in a select", "在 select 中等待"),
            "sleep" => ("sleeps, again and again", "反复 sleep"),
            "sync.Cond.Wait" => ("waits for a condition", "在等待条件变量"),
            "sync.WaitGroup.Wait" => ("waits for other goroutines", "在等待其他 goroutine"),
            _ => ("does not end", "没有结束"),
        };
        format!("{} {}", self.code.function, text(lang, en, zh))
    }
}

/// What is sent too often, and why that may be. The requests of a TinyKV are named `MsgAppend` and
/// so on, and its stores never sleep.
fn flood(call: &str, lang: Lang) -> String {
    let advice = match call.starts_with("Msg") {
        true => text(
            lang,
            "Clear `msgs` with each `Ready`. Look for an answer after which the leader sends \
             again, although nothing is new.",
            "每次 `Ready` 都要清空 `msgs`。请查找 Leader 在没有任何新内容时，\
             仍因收到回复而再次发送的地方。",
        ),
        false => text(
            lang,
            "Look for a loop that sends again at once, or for `time.Sleep(150)`: these are \
             nanoseconds.",
            "请查找收到回复后立即重发的循环，或 `time.Sleep(150)`：它的单位是纳秒。",
        ),
    };
    match lang {
        Lang::En => format!("{call} leaves more than 20,000 times a second. {advice}"),
        Lang::Zh => format!("{call} 每秒发送超过 20,000 次。{advice}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every cause that is no broken rule, with a line where there can be one.
    fn causes() -> Vec<Cause> {
        let code = Code {
            file: "raft.go".to_owned(),
            line: 7,
            function: "applier".to_owned(),
            callers: Vec::new(),
        };
        let waits = |state: &str| {
            Cause::Crash(Crash::NoEnd(vec![Waiting {
                state: state.to_owned(),
                code: code.clone(),
                count: 1,
                is_test: false,
            }]))
        };
        vec![
            waits("sync.Mutex.Lock"),
            waits("sleep"),
            Cause::Crash(Crash::Panic {
                message: "index out of range".to_owned(),
                code: Some(code.clone()),
            }),
            Cause::Crash(Crash::NoMemory(Some(code.clone()))),
            Cause::Flood("Raft.AppendEntries".to_owned()),
            Cause::StackFull(Some(code.clone())),
            Cause::Crash(Crash::EpochRefused),
            Cause::Hangs,
            Cause::OutputFull,
            Cause::Failed,
        ]
    }

    #[test]
    fn every_end_has_a_sentence_of_its_own_in_both_languages() {
        for lang in [Lang::En, Lang::Zh] {
            let mut kinds: Vec<String> = causes().iter().map(|cause| cause.kind(lang)).collect();
            kinds.sort();
            kinds.dedup();
            assert_eq!(kinds.len(), causes().len(), "{kinds:?}");
        }
        for cause in causes() {
            let (en, zh) = (cause.detail(Lang::En), cause.detail(Lang::Zh));
            assert_eq!(en.is_empty(), cause == Cause::Failed);
            let is_of_go = matches!(cause, Cause::Crash(Crash::Panic { .. }) | Cause::Failed);
            assert!(is_of_go || en != zh, "{en}");
        }
        let waits = causes()[0].detail(Lang::En);
        assert_eq!(waits, "raft.go:7 applier waits for a lock.");
    }

    #[test]
    fn without_a_list_of_goroutines_no_line_is_acquitted() {
        let detail = Cause::Crash(Crash::NoEnd(Vec::new())).detail(Lang::En);
        assert!(detail.contains("unknown"), "{detail}");
    }

    #[test]
    fn a_flood_of_a_tinykv_is_not_blamed_on_a_sleep() {
        let sleeps = |call: &str| flood(call, Lang::En).contains("Sleep");
        assert!(sleeps("AppendEntries") && !sleeps("MsgAppend"));
    }

    #[test]
    fn a_port_that_cannot_be_opened_here_accuses_no_server() {
        let cause = Cause::Crash(Crash::Panic {
            message: "listen tcp: lookup localhost: no such host".to_owned(),
            code: Some(Code::default()),
        });
        assert!(cause.title(Lang::En).contains("real network"));
        assert!(cause.detail(Lang::En).contains("nothing about your Raft"));
    }
}
