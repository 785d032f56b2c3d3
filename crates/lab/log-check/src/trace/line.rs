//! The lines of a trace, as values.

use serde::{Deserialize, Serialize};

use crate::json::{Value, number, object};

use super::members::Members;
use super::message::Fields;
use super::outcome::Code;
use super::request::{Answer, Ask, answer, ask};

/// A line with its time.
#[derive(Debug, Clone)]
pub struct Timed<'a> {
    /// Virtual microseconds since the run began.
    pub us: u64,
    /// The Raft group, from 0.
    pub group: u32,
    /// What happened.
    pub line: Line<'a>,
}

/// What a line of the trace tells.
#[derive(Debug, Clone)]
pub enum Line<'a> {
    /// The state of a server, after something changed.
    State(State<'a>),
    /// A request leaves.
    Request(Request<'a>),
    /// The way of a request and of its answer.
    Progress {
        /// The number of the request.
        rpc: u64,
        /// How far it came.
        step: Step<'a>,
    },
    /// One direction of a link is cut or mended.
    Link {
        /// Who sends.
        from: u32,
        /// Who receives.
        to: u32,
        /// Whether messages pass now.
        is_up: bool,
    },
    /// A server starts.
    Start {
        /// The server.
        server: u32,
        /// Differs for each start.
        life: u64,
        /// How many servers the group has.
        size: u32,
    },
    /// A server is stopped.
    Crash {
        /// The server.
        server: u32,
        /// The life that ends.
        life: u64,
    },
    /// A leader accepted a command.
    Command {
        /// The server.
        server: u32,
        /// The index that it gave to the command.
        index: u64,
        /// The term that it named.
        term: u64,
    },
    /// A server sent something to its service.
    Applied {
        /// The server.
        server: u32,
        /// Its life.
        life: u64,
        /// What it sent.
        message: Applied,
    },
    /// A server saves its state.
    Saved {
        /// The server.
        server: u32,
        /// Its life.
        life: u64,
        /// What it saves.
        disk: Disk,
    },
    /// A store of a TinyKV writes to its disk.
    Store(StoreLine<'a>),
    /// A store of a TinyKV responds to a client.
    Response(Response<'a>),
    /// The worker of a store does nothing since a while.
    WaitingWorker(WaitingWorker<'a>),
    /// The worker of a store goes on.
    Moves(u32),
    /// No request to a region has succeeded for a while.
    Unserved(Unserved<'a>),
    /// A request to the region succeeds again.
    Served,
    /// Two peers of a region have the same id, so the trace cannot tell their messages apart.
    SharedId,
    /// The service of a server asks for a snapshot up to this index.
    Snapshot {
        /// The server.
        server: u32,
        /// The last index in the snapshot.
        index: u64,
    },
    /// A leader writes down what a follower has, because of an answer to an older term's request.
    Counted {
        /// The leader.
        server: u32,
        /// Its life.
        life: u64,
        /// Its term.
        term: u64,
        /// The follower.
        follower: u32,
        /// The term of the request.
        of: u64,
        /// The last entry that the leader believes the follower to have.
        index: u64,
        /// The code that writes it down.
        causes: Causes<'a>,
    },
    /// A server restarts its election timer while it handles a request for a vote.
    Timer {
        /// The server.
        server: u32,
        /// Its life.
        life: u64,
        /// The line in the function that handles the request.
        causes: Causes<'a>,
    },
    /// All indexes so far were wrong.
    Shift {
        /// What was missing.
        by: i64,
        /// Whether this is about logs that begin with a snapshot.
        has_snapshot: bool,
    },
    /// The network becomes better or worse.
    Network {
        /// In the tester's words: `Reliable`, `LongDelays`, `LongReordering`.
        setting: &'a [u8],
        /// Whether it holds now.
        is_on: bool,
    },
    /// Where the kit found the state: the names of the student's fields.
    Kit(Fields<'a>),
    /// A client asks.
    Ask(Ask<'a>),
    /// A client has its answer.
    Answer(Answer<'a>),
}

/// What a server has saved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disk {
    /// The term.
    pub term: u64,
    /// The number in the student's field, as in [`State`].
    pub vote: Option<i64>,
    /// The index and the term of the last entry.
    pub last: Option<(u64, u64)>,
}

/// Where a worker of a TinyKV waits.
#[derive(Debug, Clone)]
pub struct WaitingWorker<'a> {
    /// The store.
    pub store: u32,
    /// Since how many microseconds.
    pub since: u64,
    /// What Go says of it, for example `chan send`.
    pub state: &'a [u8],
    /// The function of the course that it has called; empty if it waits itself.
    pub calls: &'a [u8],
    /// The student's line.
    pub causes: Causes<'a>,
}

/// A call of `Callback.Done` in a TinyKV. The trace has only those that prove a mistake.
#[derive(Debug, Clone)]
pub struct Response<'a> {
    /// The number of the peer.
    pub server: u32,
    /// Absent for the first of two responses.
    pub flaw: Option<ResponseFlaw>,
    /// How many microseconds before its line it happened.
    pub ago: u64,
    /// The student's line.
    pub causes: Causes<'a>,
}

/// Why a response cannot be right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResponseFlaw {
    /// The request has had one before.
    Second,
    /// The client cannot look for an error.
    NoHeader,
    /// It has not exactly one result of the command's type.
    OtherResults,
    /// The client of a scan has nothing to read from.
    NoTxn,
}

/// How most requests to a region of a TinyKV fail.
#[derive(Debug, Clone)]
pub struct Unserved<'a> {
    /// The store that clients ask.
    pub store: u32,
    /// Since how many microseconds no request has succeeded.
    pub since: u64,
    /// How many requests have failed like this.
    pub times: u64,
    /// The store's error; empty if it does not answer.
    pub error: &'a [u8],
}

/// What a store of a TinyKV saves about a region.
#[derive(Debug, Clone)]
pub struct StoreLine<'a> {
    /// The number of the peer.
    pub server: u32,
    /// What it saves.
    pub saved: Saved<'a>,
    /// The code that saves it.
    pub causes: Causes<'a>,
}

/// See [`StoreLine`].
#[derive(Debug, Clone, Copy)]
pub enum Saved<'a> {
    /// The region.
    Region {
        /// Rises with each split.
        version: u64,
        /// Rises with each change of the members.
        conf: u64,
        /// The first key, and the one after the last, in hexadecimal digits.
        keys: (&'a [u8], &'a [u8]),
        /// The ids of its peers.
        members: &'a [u8],
        /// The store of each of them.
        stores: &'a [u8],
        /// Whether the peer does not belong to it any more.
        is_removed: bool,
    },
    /// An applied index, or data, or both.
    Applied {
        /// The applied index; absent if only data are saved.
        index: Option<u64>,
        /// The commit index in memory.
        commit: Option<u64>,
        /// How many keys get a value.
        rows: u64,
        /// How many keys the region holds then, and their checksum. Absent unless all committed
        /// entries are applied.
        digest: Option<(u64, u64)>,
        /// Whether keys of another region on this store get a value, too.
        has_strays: bool,
        /// The saved last index. Absent unless it lies before a snapshot that was just saved.
        last: Option<u64>,
    },
}

/// The state of a server. What the kit did not find is absent.
#[derive(Debug, Clone, Default)]
pub struct State<'a> {
    /// The server.
    pub server: u32,
    /// Differs for each start.
    pub life: u64,
    /// The current term.
    pub term: u64,
    /// The number in the student's field, which may be -1 or anything else for nobody.
    pub vote: Option<i64>,
    /// Whether it leads.
    pub leads: Option<bool>,
    /// The commit index.
    pub commit: Option<u64>,
    /// The last applied index.
    pub applied: Option<u64>,
    /// The index of the last entry.
    pub last: Option<u64>,
    /// Where each term begins in the log: pairs of an index and a term.
    pub log: Vec<(u64, u64)>,
    /// Whom it counts as members, where they can change.
    pub members: Option<Members>,
    /// The code behind it.
    pub causes: Causes<'a>,
}

/// The student's code behind a line.
#[derive(Debug, Clone, Copy, Default)]
pub struct Causes<'a> {
    at: &'a [u8],
    function: &'a [u8],
    by: &'a [u8],
    via: &'a [u8],
}

/// A request from one server to another.
#[derive(Debug, Clone)]
pub struct Request<'a> {
    /// The number of the request.
    pub rpc: u64,
    /// Who sends.
    pub from: u32,
    /// Who receives.
    pub to: u32,
    /// The name of the function that it calls.
    pub call: &'a [u8],
    /// Its fields.
    pub fields: Fields<'a>,
    /// The code that sends it.
    pub causes: Causes<'a>,
}

/// How far a request came.
#[derive(Debug, Clone, Copy)]
pub enum Step<'a> {
    /// The receiver begins to handle it.
    There,
    /// The answer leaves before the receiver has saved what it says yes to.
    Unsaved,
    /// The receiver has answered.
    Answered,
    /// It leaves for the other side, which it will reach after so many microseconds. Only told to
    /// somebody who watches.
    Takes(u64),
    /// A person delays it by so many microseconds.
    Later(u64),
    /// A person holds it, or releases it.
    Held(bool),
    /// The sender has the answer.
    Back(Fields<'a>),
    /// The request or its answer is lost.
    Lost,
}

/// What a server sends to its service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Applied {
    /// A command at an index.
    Command {
        /// The index.
        index: u64,
        /// A hash of the command.
        hash: u64,
    },
    /// A snapshot up to an index.
    Snapshot {
        /// The last index in the snapshot; absent in editions that do not tell it.
        index: Option<u64>,
    },
    /// Anything else.
    Other,
}

/// An object by its fields.
pub(super) struct Object<'a>(Vec<(&'a [u8], Value<'a>)>);

impl<'a> Object<'a> {
    fn read(text: &'a [u8]) -> Option<Self> {
        let mut fields = Vec::with_capacity(16);
        object(text, |key, value| fields.push((key, value)))?;
        Some(Self(fields))
    }

    pub(super) fn get(&self, key: &str) -> Option<Value<'a>> {
        let found = self.0.iter().find(|(name, _)| *name == key.as_bytes());
        found.map(|(_, value)| *value)
    }

    pub(super) fn number(&self, key: &str) -> Option<u64> {
        self.get(key)?.number()
    }

    pub(super) fn id(&self, key: &str) -> Option<u32> {
        self.number(key)?.try_into().ok()
    }

    fn flag(&self, key: &str) -> Option<bool> {
        self.get(key)?.flag()
    }

    pub(super) fn text(&self, key: &str) -> &'a [u8] {
        self.get(key).and_then(Value::name).unwrap_or_default()
    }

    fn inner(&self, key: &str) -> &'a [u8] {
        self.get(key).map(Value::text).unwrap_or_default()
    }

    pub(super) fn causes(&self) -> Causes<'a> {
        Causes {
            at: self.text("at"),
            function: self.text("in"),
            by: self.inner("by"),
            via: self.inner("via"),
        }
    }
}

/// Whether a line is one of the kit, and not what a test prints.
pub(crate) fn is_traced(text: &[u8]) -> bool {
    text.starts_with(b"{\"us\":")
}

impl<'a> Timed<'a> {
    /// Reads a line of the trace. Absent if it is something else, or tells nothing that is used.
    #[must_use]
    pub fn read(text: &'a [u8]) -> Option<Self> {
        if !is_traced(text) {
            return None;
        }
        let fields = Object::read(text)?;
        Some(Self {
            us: fields.number("us")?,
            group: fields.id("group").unwrap_or(0),
            line: line(&fields)?,
        })
    }
}

fn line<'a>(fields: &Object<'a>) -> Option<Line<'a>> {
    let line = if let Some(server) = fields.id("id") {
        Line::State(state(server, fields)?)
    } else if let Some(rpc) = fields.number("rpc") {
        message(rpc, fields)?
    } else if let Some(server) = fields.id("apply") {
        Line::Applied {
            server,
            life: fields.number("life")?,
            message: applied(fields.inner("is"))?,
        }
    } else if let Some(index) = fields.number("command") {
        Line::Command {
            server: fields.id("to")?,
            index,
            term: fields.number("in")?,
        }
    } else if let Some(server) = fields.id("start") {
        Line::Start {
            server,
            life: fields.number("life")?,
            size: fields.id("of")?,
        }
    } else if let Some(server) = fields.id("kill") {
        Line::Crash {
            server,
            life: fields.number("life")?,
        }
    } else if let Some(server) = fields.id("saved") {
        Line::Saved {
            server,
            life: fields.number("life")?,
            disk: Disk {
                term: fields.number("term")?,
                vote: fields.get("vote").and_then(Value::signed),
                last: fields.number("last").zip(fields.number("of").or(Some(0))),
            },
        }
    } else if let Some(server) = fields.id("region").or(fields.id("wrote")) {
        Line::Store(StoreLine {
            server,
            saved: stored(fields)?,
            causes: fields.causes(),
        })
    } else if let Some(store) = fields.id("still") {
        Line::WaitingWorker(WaitingWorker {
            store,
            since: fields.number("since")?,
            state: fields.text("state"),
            calls: fields.text("calls"),
            causes: fields.causes(),
        })
    } else if let Some(store) = fields.id("moves") {
        Line::Moves(store)
    } else if let Some(index) = fields.number("snapshot") {
        Line::Snapshot {
            server: fields.id("by")?,
            index,
        }
    } else if let Some(number) = fields.number("ask") {
        Line::Ask(ask(number, fields)?)
    } else if let Some(number) = fields.number("answer") {
        Line::Answer(answer(number, fields)?)
    } else {
        fault(fields)?
    };
    Some(line)
}

fn stored<'a>(fields: &Object<'a>) -> Option<Saved<'a>> {
    if fields.get("wrote").is_some() {
        return Some(Saved::Applied {
            index: fields.number("index"),
            commit: fields.number("commit"),
            rows: fields.number("rows")?,
            digest: fields.number("keys").zip(fields.number("sum")),
            has_strays: fields.get("strays").is_some(),
            last: fields.number("last"),
        });
    }
    Some(Saved::Region {
        version: fields.number("version")?,
        conf: fields.number("conf")?,
        keys: (fields.text("from"), fields.text("to")),
        members: fields.inner("members"),
        stores: fields.inner("stores"),
        is_removed: fields.flag("removed")?,
    })
}

/// What the tester does to the network, how its clients fail, and what the kit says of itself.
fn fault<'a>(fields: &Object<'a>) -> Option<Line<'a>> {
    let line = if let Some(store) = fields.id("unserved") {
        Line::Unserved(Unserved {
            store,
            since: fields.number("since")?,
            times: fields.number("times")?,
            error: fields.text("error"),
        })
    } else if let Some(server) = fields.id("responds") {
        Line::Response(Response {
            server,
            flaw: match fields.text("flaw") {
                b"second" => Some(ResponseFlaw::Second),
                b"header" => Some(ResponseFlaw::NoHeader),
                b"results" => Some(ResponseFlaw::OtherResults),
                b"txn" => Some(ResponseFlaw::NoTxn),
                _ => None,
            },
            ago: fields.number("ago").unwrap_or(0),
            causes: fields.causes(),
        })
    } else if fields.get("served").is_some() {
        Line::Served
    } else if fields.get("shared").is_some() {
        Line::SharedId
    } else if let Some(link) = fields.get("link") {
        let (from, to) = link.pair()?;
        Line::Link {
            from: from.try_into().ok()?,
            to: to.try_into().ok()?,
            is_up: fields.flag("up")?,
        }
    } else if let Some(follower) = fields.id("counted") {
        Line::Counted {
            server: fields.id("by")?,
            life: fields.number("life")?,
            term: fields.number("term")?,
            follower,
            of: fields.number("of")?,
            index: fields.number("match")?,
            causes: fields.causes(),
        }
    } else if let Some(server) = fields.id("timer") {
        Line::Timer {
            server,
            life: fields.number("life")?,
            causes: fields.causes(),
        }
    } else if let Some(by) = fields.get("shift") {
        Line::Shift {
            by: by.signed()?,
            has_snapshot: fields.number("snapshots")? > 0,
        }
    } else if fields.get("net").is_some() {
        Line::Network {
            setting: fields.text("net"),
            is_on: fields.flag("on")?,
        }
    } else {
        Line::Kit(Fields::of(fields.get("kit")?.text()))
    };
    Some(line)
}

fn state<'a>(server: u32, fields: &Object<'a>) -> Option<State<'a>> {
    let (mut log, mut last) = (Vec::new(), fields.number("last"));
    // If the kit counts wrong, indexes can be negative. The rest still replaces the older state.
    if let Some(terms) = fields.get("log")
        && terms.pairs(&mut log).is_none()
    {
        (log, last) = (Vec::new(), None);
    }
    Some(State {
        server,
        life: fields.number("life")?,
        term: fields.number("term")?,
        vote: fields.get("vote").and_then(Value::signed),
        leads: fields.flag("leads"),
        commit: fields.number("commit"),
        applied: fields.number("applied"),
        last,
        log,
        members: Members::read(fields.inner("peers")),
        causes: fields.causes(),
    })
}

fn message<'a>(rpc: u64, fields: &Object<'a>) -> Option<Line<'a>> {
    if fields.get("call").is_some() {
        return Some(Line::Request(Request {
            rpc,
            from: fields.id("from")?,
            to: fields.id("to")?,
            call: fields.text("call"),
            fields: Fields::of(fields.inner("args")),
            causes: fields.causes(),
        }));
    }
    if let Some(us) = fields.number("takes") {
        let step = Step::Takes(us);
        return Some(Line::Progress { rpc, step });
    }
    let step = match fields.text("is") {
        b"" => Step::Later(fields.number("later")?),
        b"held" => Step::Held(true),
        b"released" => Step::Held(false),
        b"there" => Step::There,
        b"answered" => Step::Answered,
        b"unsaved" => Step::Unsaved,
        b"back" => Step::Back(Fields::of(fields.inner("reply"))),
        b"lost" => Step::Lost,
        _ => return None,
    };
    Some(Line::Progress { rpc, step })
}

/// Reads what came out of an apply channel, in the words of any edition of the lab.
fn applied(text: &[u8]) -> Option<Applied> {
    let fields = Object::read(text)?;
    if fields.flag("SnapshotValid") == Some(true) {
        let index = fields.number("SnapshotIndex");
        return Some(Applied::Snapshot { index });
    }
    if fields.flag("UseSnapshot") == Some(true) {
        return Some(Applied::Snapshot { index: None });
    }
    let index = fields.number("CommandIndex").or(fields.number("Index"));
    let Some(index) = index.filter(|_| fields.flag("CommandValid") != Some(false)) else {
        return Some(Applied::Other);
    };
    let hash = crate::state_line::hash(fields.inner("Command"));
    Some(Applied::Command { index, hash })
}

/// What a server can change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Field {
    Term,
    Vote,
    Leads,
    Commit,
    Applied,
    Log,
    /// What made the log shorter.
    Cut,
    /// What cleared a vote within its term, before the next one was given.
    Clear,
    /// What lowered the applied index, before it rose again.
    Back,
}

impl Field {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Term => "term",
            Self::Vote => "vote",
            Self::Leads => "leads",
            Self::Commit => "commit",
            Self::Applied => "applied",
            Self::Log => "log",
            Self::Cut => "cut",
            Self::Clear => "clear",
            Self::Back => "back",
        }
    }
}

impl Causes<'_> {
    /// The assignment that changed a field; absent if the line does not name it.
    pub(crate) fn assignment(&self, field: Field) -> Option<Code> {
        let by = Object::read(self.by)?;
        let named = by.text(field.name());
        let mut code = code(named)?;
        code.callers = self.callers(field.name());
        if code.function.is_empty() && code.callers.is_empty() {
            // Nobody called it, so it is the function that was running.
            code.function = text(self.function);
        }
        Some(code)
    }

    /// The function that was running; absent if the line does not name it.
    pub(crate) fn function(&self) -> Option<Code> {
        let function = text(self.function);
        (!function.is_empty()).then(|| Code {
            function,
            ..Code::default()
        })
    }

    /// The name of this function.
    pub(crate) const fn function_name(&self) -> &[u8] {
        self.function
    }

    /// The line that was running.
    pub(crate) fn place(&self) -> Option<Code> {
        let mut code = code(self.at)?;
        code.function = text(self.function);
        code.callers = self.callers("at");
        Some(code)
    }

    fn callers(&self, of: &str) -> Vec<String> {
        let callers = Object::read(self.via).map(|via| via.text(of));
        let callers = callers.unwrap_or_default().split(|byte| *byte == b' ');
        let callers = callers.filter(|caller| !caller.is_empty());
        callers.map(text).collect()
    }
}

/// The line of code or of the test that a line of the trace names.
pub(super) fn code_of(line: &[u8]) -> Option<Code> {
    Object::read(line)?.causes().place()
}

/// The command in a line that tells the answer of `Start`, as it is written.
pub(super) fn command_of(line: &[u8]) -> Option<String> {
    let command = Object::read(line)?.get("is")?;
    Some(text(command.name().unwrap_or(command.text())))
}

/// Reads `raft.go:187`, perhaps with a function after it.
fn code(named: &[u8]) -> Option<Code> {
    let mut words = named.splitn(2, |byte| *byte == b' ');
    let place = words.next()?;
    let colon = place.iter().rposition(|byte| *byte == b':')?;
    let line = number(&place[colon + 1..])?.try_into().ok()?;
    Some(Code {
        file: text(&place[..colon]),
        line,
        function: words.next().map(text).unwrap_or_default(),
        callers: Vec::new(),
    })
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
