//! What the check says, in both languages. `{0}` is the first value, and so on.

use i18n::Lang;

/// A text in English and in Chinese.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Text(&'static str, &'static str);

impl Text {
    /// The text with its values. Braces within a value stay as they are.
    pub(crate) fn with(self, lang: Lang, values: &[&dyn std::fmt::Display]) -> String {
        let pattern = match lang {
            Lang::En => self.0,
            Lang::Zh => self.1,
        };
        let mut parts = pattern.split('{');
        let mut text = parts.next().unwrap_or_default().to_owned();
        for (nth, rest) in parts.filter_map(|part| part.split_once('}')) {
            let value = nth.parse().ok().and_then(|nth: usize| values.get(nth));
            text.extend(value.map(ToString::to_string));
            text.push_str(rest);
        }
        text
    }

    pub(crate) fn plain(self, lang: Lang) -> String {
        self.with(lang, &[])
    }
}

pub(crate) const SPACE: Text = Text(" ", "");
pub(crate) const SEMICOLON: Text = Text("; ", "；");

pub(crate) const HEAD: Text = Text(
    "Name\tGoal\tAt (s)\tWhat happened",
    "姓名\t目标\t时刻（秒）\t经过",
);
pub(crate) const SUMMARY: Text = Text("{0} of {1} reached the goal", "{1} 份中有 {0} 份达到目标");
pub(crate) const SUMMARY_UNCHECKED: Text = Text("{0}, {1} not checked", "{0}，{1} 份未检查");

pub(crate) const REACHED: Text = Text("Reached", "已达到");
pub(crate) const MISSED: Text = Text("Not reached", "未达到");
pub(crate) const REFUSED: Text = Text("Does not count", "无效");
pub(crate) const UNCHECKED: Text = Text("Not checked", "未检查");

pub(crate) const BROKE: Text = Text(
    "At {0} s this stopped holding: {1}.",
    "在 {0} 秒，这个条件不再成立：{1}。",
);
pub(crate) const LACKS: Text = Text(
    "The run ends at {0} s without {1}.",
    "运行在 {0} 秒结束，仍未满足 {1}。",
);
pub(crate) const LEADS: Text = Text("{0} leads in term {1}.", "{0} 是任期 {1} 的 Leader。");
pub(crate) const NO_LEADER: Text = Text("No store leads.", "没有 Leader。");
pub(crate) const NO_ACTION: Text = Text("No actions.", "没有操作。");
pub(crate) const ACTIONS: Text = Text("Actions: {0}.", "操作：{0}。");
pub(crate) const LAST_ACTIONS: Text = Text(
    "The last of {1} actions: {0}.",
    "共 {1} 次操作，最后几次：{0}。",
);
pub(crate) const BUG: Text = Text("A bug was injected.", "注入了 Bug。");
pub(crate) const DUPLICATE: Text = Text(
    "Same actions at the same moments as {0}.",
    "操作及其时刻与 {0} 完全相同。",
);
pub(crate) const DUPLICATES: Text = Text(
    "Same actions at the same moments as {0} and {1} more.",
    "操作及其时刻与 {0} 以及另外 {1} 份完全相同。",
);
pub(crate) const ROW: Text = Text("row {0}", "第 {0} 行");

pub(crate) const SETTING: Text = Text(
    "Its cluster has {0} = {1}. The exercise has {2}.",
    "它的集群设置是 {0} = {1}，而练习是 {2}。",
);
pub(crate) const OTHER_START: Text = Text(
    "It does not begin as the exercise does.",
    "它的开头与练习不同。",
);
pub(crate) const ENDS_EARLY: Text = Text(
    "It ends before the exercise begins.",
    "它在练习开始之前就结束了。",
);
pub(crate) const FORBIDDEN: Text = Text(
    "At {0} s: {1}. The exercise does not allow “{2}”.",
    "在 {0} 秒：{1}。练习不允许“{2}”。",
);
pub(crate) const OTHER_RUN: Text = Text(
    "Its actions lead to another run than it shows. It was edited, or made with real disks.",
    "它的操作得到的运行与它显示的不同。链接被改动过，或来自使用真实磁盘的集群。",
);

pub(crate) const NO_LINK: Text = Text("There is no link to a run.", "没有指向运行的链接。");
pub(crate) const SEVERAL_LINKS: Text = Text(
    "There are several links. Give each one a line.",
    "有多个链接。请每行只放一个。",
);
pub(crate) const DAMAGED: Text = Text(
    "The link is damaged, or cut off after {0} characters of its run.",
    "链接已损坏，或其运行部分在 {0} 个字符后被截断。",
);
pub(crate) const OTHER_ENGINE: Text = Text(
    "Engine version {0} made it, and this is version {1}. Check it with version {0}.",
    "它由引擎版本 {0} 生成，而这里是版本 {1}。请用版本 {0} 检查。",
);
pub(crate) const TOO_LONG: Text = Text("The run is too long to check.", "运行太长，无法检查。");
pub(crate) const FAILED: Text = Text(
    "A store panicked in this run, or the memory ran out.",
    "这次运行中有 Store 发生 panic，或内存已耗尽。",
);

pub(crate) const NO_GOAL: Text = Text(
    "The exercise has no goal. Give one, such as leads(S3).",
    "练习没有目标。请填写一个，例如 leads(S3)。",
);
pub(crate) const NEEDS_FILE: Text = Text(
    "The exercise begins with the file {0}. Choose that file, too.",
    "练习从文件 {0} 开始。请同时选择该文件。",
);
pub(crate) const UNUSABLE: Text = Text("The exercise cannot be used: {0}", "练习无法使用：{0}");
