//! Says in one sentence why an answer to a client cannot be right.
//!
//! `linearizability` has proved that no order of all requests explains the answers. A sentence here
//! claims more only if a few requests prove it alone.

use i18n::Lang;
use serde::{Deserialize, Serialize};
use trace::Call;

use crate::texts::{Text, texts};

use super::outcome::{BrokenRule, Event, Moment};
use super::request::{ClientRequest, Outcome};

/// An answer that cannot be right.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct WrongAnswer {
    flaw: Flaw,
    call: Call,
    client: u32,
    key: String,
    version: u64,
    /// The client of the request that proves it.
    other: u32,
}

/// What is wrong with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Flaw {
    /// A read lacks what was written before.
    MissesPut,
    MissesAppend,
    /// A read lacks what was read before.
    MissesRead,
    /// A read has an append twice.
    AppendedTwice,
    /// A read has a value that nobody wrote.
    Unwritten,
    /// A read has a value of a put that was refused.
    RefusedPut,
    /// Two puts succeed at one version.
    TwoPuts,
    /// A put is refused, and the key has its version.
    PutFits,
    /// Only all requests together prove it.
    NoOrder,
}

/// What a client asked, or got.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Exchange {
    call: Call,
    key: String,
    text: String,
    state: Phase,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Phase {
    Asks,
    Done,
    Refused,
}

/// Why the answers for a key cannot be right. `wrong` is the first one that no order explains, and
/// `others` are all other requests for its key.
pub(super) fn explain<'a>(wrong: &'a ClientRequest, others: &[&'a ClientRequest]) -> BrokenRule {
    let all: Vec<&ClientRequest> = others.iter().copied().chain([wrong]).collect();
    let refused = all.iter().copied();
    let refused = refused.filter_map(|read| Some((read, refused_put(read, &all)?)));
    let refused = refused.min_by_key(|(read, _)| read.asked);
    let wrong = refused.map_or(wrong, |(read, _)| read);
    let found = match (wrong.call, wrong.version) {
        _ if refused.is_some() => refused.map(|(_, put)| (Flaw::RefusedPut, put)),
        (Call::Get, Some(version)) => read_of_version(wrong, version, others),
        (Call::Get | Call::Scan, None) => read(wrong, others),
        (_, Some(version)) => put(wrong, version, others),
        _ => None,
    };
    let (flaw, proof) = found.map_or((Flaw::NoOrder, None), |(flaw, proof)| (flaw, Some(proof)));
    let mut moments: Vec<(u64, Moment)> = Vec::new();
    let mut add = |request: &ClientRequest, is_answer: bool| {
        let at = if is_answer { request.answered } else { None };
        let at = at.unwrap_or(request.asked);
        moments.push((at.line, moment(request, at.us, is_answer)));
    };
    if let Some(proof) = proof {
        add(proof, proof.answered.is_some());
    }
    // The trace does not tell when a scan began.
    if wrong.call != Call::Scan {
        add(wrong, false);
    }
    add(wrong, true);
    moments.sort_by_key(|(line, _)| *line);
    let moments = moments.into_iter().map(|(_, moment)| moment).collect();
    let answer = WrongAnswer {
        flaw,
        call: wrong.call,
        client: wrong.client,
        key: shown(&wrong.key),
        version: wrong.version.unwrap_or(0),
        other: proof.map_or(0, |proof| proof.client),
    };
    BrokenRule::of_answer(answer, moments)
}

type Proof<'a> = Option<(Flaw, &'a ClientRequest)>;

/// Of several requests that prove the same, the newest one says most.
fn newest<'a>(requests: impl Iterator<Item = &'a &'a ClientRequest>) -> Option<&'a ClientRequest> {
    let found = requests.max_by_key(|request| request.answered.unwrap_or(request.asked));
    found.copied()
}

/// A read in an edition without versions.
fn read<'a>(wrong: &ClientRequest, others: &'a [&'a ClientRequest]) -> Proof<'a> {
    let writes = || others.iter().filter(|one| one.can_write());
    let appends = || writes().filter(|one| one.call == Call::Append);
    // Since then, only appends can have changed the key.
    let is_last_put = |since: &ClientRequest| {
        let mut puts = writes().filter(|one| one.call != Call::Append && one.ask != since.ask);
        puts.all(|put| put.is_before(since))
    };
    let earlier = || others.iter().filter(|one| one.is_before(wrong));
    let is_missed = |one: &&&ClientRequest| {
        one.can_write() && one.call != Call::Delete && !contains(&wrong.text, &one.text)
    };
    if let Some(missed) = newest(earlier().filter(|one| is_missed(one) && is_last_put(one))) {
        let flaw = match missed.call {
            Call::Append => Flaw::MissesAppend,
            _ => Flaw::MissesPut,
        };
        return Some((flaw, missed));
    }
    let is_twice = |one: &&&ClientRequest| {
        let others = || writes().filter(|other| other.ask != one.ask);
        count(&wrong.text, &one.text) > 1 && !others().any(|other| contains(&other.text, &one.text))
    };
    if let Some(twice) = newest(appends().filter(is_twice)) {
        return Some((Flaw::AppendedTwice, twice));
    }
    let has_read = |one: &&&ClientRequest| one.call == Call::Get && is_last_put(one);
    let lacks = |one: &&&ClientRequest| has_read(one) && !wrong.text.starts_with(&one.text);
    if let Some(read) = newest(earlier().filter(lacks)) {
        return Some((Flaw::MissesRead, read));
    }
    if appends().next().is_some() {
        return None;
    }
    // Whoever can have written a value. Nobody wrote the first one, which is empty.
    let authors = |text: &Vec<u8>| {
        let text = text.clone();
        writes().filter(move |one| one.text == text)
    };
    let is_older = |than: &ClientRequest| authors(&wrong.text).all(|one| one.is_before(than));
    if !wrong.text.is_empty() && authors(&wrong.text).next().is_none() {
        return Some((Flaw::Unwritten, newest(earlier())?));
    }
    let missed = |one: &&&ClientRequest| one.can_write() && one.text != wrong.text && is_older(one);
    if let Some(missed) = newest(earlier().filter(missed)) {
        return Some((Flaw::MissesPut, missed));
    }
    let is_newer = |one: &&&ClientRequest| {
        let mut authors = authors(&one.text).peekable();
        one.call == Call::Get
            && one.text != wrong.text
            && authors.peek().is_some()
            && authors.all(|author| is_older(author))
    };
    newest(earlier().filter(is_newer)).map(|read| (Flaw::MissesRead, read))
}

/// A read of a key with this version.
fn read_of_version<'a>(
    wrong: &ClientRequest,
    version: u64,
    others: &'a [&'a ClientRequest],
) -> Proof<'a> {
    let is_done = |one: &&&ClientRequest| one.outcome == Outcome::Done;
    let earlier = || {
        others
            .iter()
            .filter(|one| one.is_before(wrong))
            .filter(is_done)
    };
    let missed = earlier().filter(|one| one.call == Call::Put && one.version >= Some(version));
    if let Some(missed) = newest(missed) {
        return Some((Flaw::MissesPut, missed));
    }
    let newer = earlier().filter(|one| one.call == Call::Get && one.version > Some(version));
    if let Some(read) = newest(newer) {
        return Some((Flaw::MissesRead, read));
    }
    let is_author = |one: &&ClientRequest| one.call == Call::Put && one.text == wrong.text;
    if version == 0 || others.iter().any(is_author) {
        return None;
    }
    Some((Flaw::Unwritten, newest(earlier())?))
}

/// The put of a value that somebody read, if its client was told that it did not happen.
fn refused_put<'a>(read: &ClientRequest, all: &[&'a ClientRequest]) -> Option<&'a ClientRequest> {
    let before = read
        .version
        .filter(|_| read.call == Call::Get)?
        .checked_sub(1)?;
    let is_author = |one: &&&ClientRequest| {
        one.call == Call::Put && one.version == Some(before) && one.text == read.text
    };
    let authors = || all.iter().filter(is_author);
    match authors().any(|one| one.can_write()) {
        true => None,
        false => authors().next().copied(),
    }
}

/// A put at a version.
fn put<'a>(wrong: &ClientRequest, version: u64, others: &'a [&'a ClientRequest]) -> Proof<'a> {
    let puts = || {
        others
            .iter()
            .filter(|one| one.call == Call::Put && one.can_write())
    };
    let at = |version| puts().filter(move |one| one.version == Some(version));
    if wrong.outcome == Outcome::Done {
        let done = at(version).filter(|one| one.outcome == Outcome::Done);
        return newest(done).map(|other| (Flaw::TwoPuts, other));
    }
    // The key has this version, and nobody can have replaced it.
    let gives = |one: &&&ClientRequest| match one.call {
        Call::Get => one.version == Some(version),
        _ => one.version.map(|before| before.saturating_add(1)) == Some(version),
    };
    let earlier = others.iter().filter(|one| one.is_before(wrong));
    let known = newest(
        earlier
            .filter(|one| one.outcome == Outcome::Done)
            .filter(gives),
    )?;
    at(version)
        .next()
        .is_none()
        .then_some((Flaw::PutFits, known))
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    part.is_empty() || count(text, part) > 0
}

/// How often a part occurs.
fn count(text: &[u8], part: &[u8]) -> usize {
    let (mut at, mut count) = (0, 0);
    while let Some(first) = part.first()
        && let Some(next) = text[at..].iter().position(|byte| byte == first)
    {
        at += next;
        let is_here = text[at..].starts_with(part);
        count += usize::from(is_here);
        at += if is_here { part.len() } else { 1 };
    }
    count
}

fn moment(request: &ClientRequest, us: u64, is_answer: bool) -> Moment {
    let state = match request.outcome {
        Outcome::Refused if is_answer => Phase::Refused,
        _ if is_answer => Phase::Done,
        _ => Phase::Asks,
    };
    Moment {
        us,
        server: request.client,
        is_proof: is_answer,
        code: request.code.clone(),
        event: Event::Client(Exchange {
            call: request.call,
            key: shown(&request.key),
            text: shown(&request.text),
            state,
        }),
    }
}

/// So many characters of a text are shown. The newest part of a value is its end.
const SHOWN_MAX: usize = 24;

/// A text as the student knows it: the kit writes some signs as `%22`.
fn shown(text: &[u8]) -> String {
    let mut bytes = Vec::new();
    let mut left = text;
    while let Some((first, rest)) = left.split_first() {
        let code = rest.get(..2).filter(|_| *first == b'%');
        let code = code.and_then(|code| std::str::from_utf8(code).ok());
        let byte = code.and_then(|code| u8::from_str_radix(code, 16).ok());
        bytes.push(byte.unwrap_or(*first));
        left = if byte.is_some() { &rest[2..] } else { rest };
    }
    let text = String::from_utf8_lossy(&bytes);
    let count = text.chars().count();
    if count <= SHOWN_MAX {
        return text.into_owned();
    }
    let end: String = text.chars().skip(count - SHOWN_MAX).collect();
    format!("…{end}")
}

impl WrongAnswer {
    pub(super) fn title(&self, lang: Lang) -> String {
        let call = match self.call {
            Call::Get => "Get",
            Call::Put => "Put",
            Call::Append => "Append",
            Call::Delete => "Delete",
            Call::Scan => "Scan",
        };
        let text = match self.flaw {
            Flaw::MissesPut if self.call == Call::Scan => SCAN_MISSES,
            Flaw::MissesPut => MISSES_PUT,
            Flaw::MissesAppend => MISSES_APPEND,
            Flaw::MissesRead => MISSES_READ,
            Flaw::AppendedTwice => APPENDED_TWICE,
            Flaw::Unwritten => UNWRITTEN,
            Flaw::RefusedPut => REFUSED_PUT,
            Flaw::TwoPuts => TWO_PUTS,
            Flaw::PutFits => PUT_FITS,
            Flaw::NoOrder => NO_ORDER,
        };
        let request = format!("{call}({})", self.key);
        let (client, other) = (self.client.to_string(), self.other.to_string());
        let version = self.version.to_string();
        text.with(lang, &[&request, &client, &other, &version, &self.key])
    }

    /// What all runs of one bug have in common, and what to change.
    pub(super) const fn kind(&self) -> (Text, Text) {
        match self.flaw {
            Flaw::MissesPut if matches!(self.call, Call::Scan) => (KIND_MISSES, SCAN_AFTER_WRITES),
            Flaw::MissesPut | Flaw::MissesAppend | Flaw::MissesRead => (KIND_MISSES, READ_BY_LOG),
            Flaw::AppendedTwice => (KIND_TWICE, REMEMBER_CLIENTS),
            Flaw::Unwritten => (KIND_UNWRITTEN, ANSWER_OWN),
            Flaw::RefusedPut => (KIND_REFUSED, SAY_MAYBE),
            Flaw::TwoPuts => (KIND_TWO_PUTS, COMPARE_VERSION),
            Flaw::PutFits => (KIND_PUT_FITS, COMPARE_VERSION),
            Flaw::NoOrder => (KIND_NO_ORDER, ANSWER_OWN),
        }
    }
}

impl Exchange {
    /// What a client did: "Client 1 has put 14 at x".
    pub(super) fn title(&self, client: u32, lang: Lang) -> String {
        let text = match (self.call, self.state) {
            (Call::Get, Phase::Asks) => ASKS,
            (Call::Get, _) if self.text.is_empty() => READS_NOTHING,
            (Call::Get, _) => READS,
            (Call::Delete, _) => DELETES,
            (Call::Scan, _) => SCAN_LACKS,
            (_, Phase::Refused) => IS_REFUSED,
            (Call::Put, Phase::Asks) => PUTS,
            (Call::Put, _) => HAS_PUT,
            (Call::Append, Phase::Asks) => APPENDS,
            (Call::Append, _) => HAS_APPENDED,
        };
        text.with(lang, &[&client.to_string(), &self.key, &self.text])
    }
}

texts! {
    MISSES_PUT: "{0} by client {1} misses what client {2} had put before",
        "客户端 {1} 的 {0} 没有读到客户端 {2} 之前写入的值";
    SCAN_MISSES: "A scan misses what was put at {4} before", "扫描没有读到之前写入 {4} 的值";
    MISSES_APPEND: "{0} by client {1} misses what client {2} had appended before",
        "客户端 {1} 的 {0} 没有读到客户端 {2} 之前追加的内容";
    MISSES_READ: "{0} by client {1} misses what client {2} had read before",
        "客户端 {1} 的 {0} 没有读到客户端 {2} 之前已读到的内容";
    APPENDED_TWICE: "{0} by client {1} has twice what client {2} appended once",
        "客户端 {2} 只追加了一次的内容，在客户端 {1} 的 {0} 中出现了两次";
    UNWRITTEN: "{0} by client {1} returns what nobody has written",
        "客户端 {1} 的 {0} 返回了从未写入过的值";
    REFUSED_PUT: "{0} by client {1} returns what client {2} put, but that put was refused",
        "客户端 {1} 的 {0} 返回了客户端 {2} 写入的值，而那次写入已被拒绝";
    TWO_PUTS: "{0} succeeds twice at version {3}: for client {2} and for client {1}",
        "{0} 在版本 {3} 成功了两次：客户端 {2} 和客户端 {1}";
    PUT_FITS: "{0} by client {1} is refused, though no other put replaced version {3}",
        "客户端 {1} 的 {0} 被拒绝，但没有其他写入替换过版本 {3}";
    NO_ORDER: "No order of the requests explains what {0} answers client {1}",
        "没有任何请求顺序能解释 {0} 给客户端 {1} 的回复";

    KIND_MISSES: "A client misses what was written before", "客户端读不到之前写入的内容";
    KIND_TWICE: "A request of a client happens twice", "客户端的一次请求执行了两次";
    KIND_UNWRITTEN: "A client reads what nobody has written", "客户端读到了从未写入过的值";
    KIND_REFUSED: "A put takes effect, but its client hears that it was refused",
        "写入已生效，客户端却被告知遭到拒绝";
    KIND_TWO_PUTS: "Two puts succeed at one version", "同一版本有两次写入成功";
    KIND_PUT_FITS: "A put is refused although its version fits", "版本相符的写入被拒绝";
    KIND_NO_ORDER: "The answers to clients fit no order", "给客户端的回复不符合任何顺序";

    READ_BY_LOG: "Send each Get through the log. Answer a request only if the entry at its index \
        is this request, and keep all data in each snapshot.",
        "让每个 Get 都经过日志。只有该索引处的条目正是这个请求时才回复，并在每个快照中保存全部数据。";
    SCAN_AFTER_WRITES: "Before you answer a `Snap`, write all earlier entries and check the epoch \
        again. Answer with a copy of the region. Answer a request only if the entry has its index \
        and its term.",
        "回复 `Snap` 之前，先写入之前的所有条目并再次检查 epoch。回复中使用 Region 的副本。只有条目的索引和\
        任期都与请求相符时才回复。";
    REMEMBER_CLIENTS: "Remember the newest request of each client, also in each snapshot, and \
        apply it only once.",
        "记住每个客户端最新的请求，也保存在每个快照中，并且只应用一次。";
    ANSWER_OWN: "Answer a request only if the entry that was applied at its index is this request.",
        "只有在该索引处应用的条目正是这个请求时，才回复它。";
    SAY_MAYBE: "After a request was sent again, ErrVersion may mean that the first one has \
        happened: return ErrMaybe.",
        "请求重发之后，ErrVersion 可能意味着第一次已经生效：应返回 ErrMaybe。";
    COMPARE_VERSION: "Compare the version when the entry is applied, and raise it by one with each \
        put.",
        "在应用条目时比较版本，并在每次写入后把版本加一。";

    ASKS: "Client {0} asks for {1}", "客户端 {0} 请求读取 {1}";
    READS: "Client {0} gets {2} for {1}", "客户端 {0} 读到 {1} 的值：{2}";
    READS_NOTHING: "Client {0} gets nothing for {1}", "客户端 {0} 读到 {1} 没有值";
    SCAN_LACKS: "Client {0} has scanned a range with {1}, and did not get its value",
        "客户端 {0} 扫描了包含 {1} 的范围，却没有得到它的值";
    PUTS: "Client {0} puts {2} at {1}", "客户端 {0} 正在向 {1} 写入 {2}";
    HAS_PUT: "Client {0} has put {2} at {1}", "客户端 {0} 已向 {1} 写入 {2}";
    IS_REFUSED: "Client {0} puts {2} at {1}, and is refused",
        "客户端 {0} 向 {1} 写入 {2}，遭到拒绝";
    APPENDS: "Client {0} appends {2} to {1}", "客户端 {0} 正在向 {1} 追加 {2}";
    HAS_APPENDED: "Client {0} has appended {2} to {1}", "客户端 {0} 已向 {1} 追加 {2}";
    DELETES: "Client {0} deletes {1}", "客户端 {0} 删除 {1}";
}

#[cfg(test)]
mod tests {
    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        crate::texts::check(super::ALL);
    }
}
