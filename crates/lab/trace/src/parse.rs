//! Parses a line of a trace into an event.

use crate::json::{Object, Raw};
use crate::{
    Applied, Causes, Completion, DelayKind, Disk, Field, FieldNames, Fields, Invocation, Line, Log,
    Members, Request, Response, ResponseFlaw, Saved, ServerState, ShardEvent, StateLine, Step,
    StoreLine, Text, Timed, Unserved, WaitingWorker,
};

impl<'a> Timed<'a> {
    /// Parses a line. Returns `None` for program output: anything but a JSON object with a
    /// timestamp in `us`.
    ///
    /// An invalid optional field is treated as missing. An invalid required field makes the event
    /// [`Line::Unknown`].
    #[must_use]
    pub fn parse(text: &'a [u8]) -> Option<Self> {
        if !text.starts_with(b"{") {
            return None;
        }
        let (fields, _) = Object::parse_prefix(str::from_utf8(text).ok()?)?;
        let line = fields.iter().find_map(|(key, tag)| parse_event(key, tag, &fields));
        Some(Self {
            us: fields.get("us")?,
            group: fields.get("group").unwrap_or(0),
            line: line.unwrap_or(Line::Unknown),
        })
    }
}

/// Parses an event from its `fields`. `key` is the JSON key that identifies the kind of event, and
/// `tag` is the value of that key.
fn parse_event<'a>(key: &str, tag: Raw<'a>, fields: &Object<'a>) -> Option<Line<'a>> {
    Some(match key {
        "us" | "group" => return None,
        "rpc" => parse_rpc(tag.scalar()?, fields)?,
        "id" => Line::State(parse_state(tag.scalar()?, fields)?),
        "saved" => Line::Saved {
            server: tag.scalar()?,
            incarnation: fields.get("incarnation")?,
            disk: Disk {
                term: fields.get("term")?,
                vote: fields.get("vote"),
                last: fields.get("last").zip(fields.get("of").or(Some(0))),
            },
        },
        "command" => Line::Command {
            server: fields.get("to")?,
            index: tag.scalar()?,
            term: fields.get("in")?,
            command: fields.raw("is").map(|is| is.text().unwrap_or(is.source())),
        },
        "apply" => Line::Applied {
            server: tag.scalar()?,
            incarnation: fields.get("incarnation")?,
            message: parse_apply_msg(&fields.raw("is")?.object()?),
        },
        "snapshot" => Line::Snapshot { server: fields.get("by")?, index: tag.scalar()? },
        "unsaved" => Line::UnsavedSnapshot {
            server: tag.scalar()?,
            index: fields.get("index")?,
            function: fields.text("in"),
        },
        "counted" => Line::StaleMatch {
            server: fields.get("by")?,
            incarnation: fields.get("incarnation")?,
            term: fields.get("term")?,
            follower: tag.scalar()?,
            request_term: fields.get("of")?,
            index: fields.get("match")?,
            causes: parse_causes(fields),
        },
        "timer" => Line::Timer {
            server: tag.scalar()?,
            incarnation: fields.get("incarnation")?,
            causes: parse_causes(fields),
        },
        "holds" => {
            Line::LockHeld { goroutine: fields.get("goroutine")?, causes: parse_causes(fields) }
        }
        "delays" => Line::Delay {
            server: tag.scalar()?,
            kind: match fields.text("what") {
                "apply" => DelayKind::Apply,
                "reply" => DelayKind::Reply,
                "request" => DelayKind::Request,
                _ => return None,
            },
        },
        "blocked" => Line::Blocked { state: fields.text("state"), causes: parse_causes(fields) },
        "fatal" => Line::Fatal(parse_causes(fields)),
        "shift" => {
            Line::Shift { by: tag.scalar()?, has_snapshot: fields.get::<u64>("snapshots")? > 0 }
        }
        "kit" => Line::Kit(parse_field_names(&tag.object()?)),
        _ => {
            return parse_tester_event(key, tag, fields)
                .or_else(|| parse_tinykv_event(key, tag, fields))
                .or_else(|| ShardEvent::parse(key, tag, fields).map(Line::Shard));
        }
    })
}

fn parse_tester_event<'a>(key: &str, tag: Raw<'a>, fields: &Object<'a>) -> Option<Line<'a>> {
    Some(match key {
        "start" => Line::Start {
            server: tag.scalar()?,
            incarnation: fields.get("incarnation")?,
            size: fields.get("of")?,
            causes: parse_causes(fields),
        },
        "kill" => Line::Crash {
            server: tag.scalar()?,
            incarnation: fields.get("incarnation")?,
            causes: parse_causes(fields),
        },
        "link" => {
            let (from, to) = tag.decode()?;
            Line::Link { from, to, is_up: fields.get("up")?, causes: parse_causes(fields) }
        }
        "net" => Line::Network {
            setting: tag.text()?,
            is_on: fields.get("on")?,
            causes: parse_causes(fields),
        },
        "ask" => Line::Invocation(Invocation {
            id: tag.scalar()?,
            client: fields.get("client")?,
            call: fields.decode("call")?,
            key: fields.text("key").as_bytes(),
            text: parse_client_value(fields)?,
            version: fields.get("version"),
            causes: parse_causes(fields),
        }),
        "answer" => Line::Completion(Completion {
            id: tag.scalar()?,
            text: parse_client_value(fields)?,
            version: fields.get("version"),
            error: fields.text("error"),
        }),
        _ => return None,
    })
}

fn parse_tinykv_event<'a>(key: &str, tag: Raw<'a>, fields: &Object<'a>) -> Option<Line<'a>> {
    Some(match key {
        "region" | "wrote" => Line::Store(parse_store_line(key, tag, fields)?),
        "creates" => Line::PeerCreated(parse_store_line(key, tag, fields)?),
        "responds" => Line::Response(Response {
            server: tag.scalar()?,
            flaw: match fields.text("flaw") {
                "second" => Some(ResponseFlaw::Second),
                "header" => Some(ResponseFlaw::NoHeader),
                "results" => Some(ResponseFlaw::OtherResults),
                "txn" => Some(ResponseFlaw::NoTxn),
                _ => None,
            },
            ago: fields.get("ago").unwrap_or(0),
            causes: parse_causes(fields),
        }),
        "still" => Line::WaitingWorker(WaitingWorker {
            store: tag.scalar()?,
            since: fields.get("since")?,
            state: fields.text("state"),
            calls: fields.text("calls"),
            causes: parse_causes(fields),
        }),
        "moves" => Line::WorkerResumed(tag.scalar()?),
        "unserved" => Line::Unserved(Unserved {
            store: tag.scalar()?,
            since: fields.get("since")?,
            times: fields.get("times")?,
            error: fields.text("error"),
        }),
        "skips" => Line::Skipped { server: tag.scalar()?, index: fields.get("index")? },
        "served" => Line::Served,
        "race" => Line::DataRace(parse_causes(fields)),
        "breaks" => Line::BrokenRule {
            rule: tag.text()?,
            call: fields.text("during"),
            causes: parse_causes(fields),
        },
        "shared" => Line::SharedId,
        "store" => Line::StoreStatus { store: tag.scalar()?, is_up: fields.get("up")? },
        _ => return None,
    })
}

fn parse_causes<'a>(fields: &Object<'a>) -> Causes<'a> {
    Causes {
        at: fields.text("at"),
        function: fields.text("in"),
        by: fields.raw("by"),
        via: fields.raw("via"),
    }
}

fn parse_state<'a>(server: u32, fields: &Object<'a>) -> Option<StateLine<'a>> {
    // Indexes can be negative if the kit inferred the wrong log offset. The other fields are still
    // valid.
    let terms = fields.raw("log").map_or(Some(Vec::new()), Raw::decode);
    let members: Option<Vec<u64>> = fields.decode("peers");
    let log = terms.zip(fields.get("last")).map(|(terms, last)| Log { terms, last });
    Some(StateLine {
        server,
        incarnation: fields.get("incarnation")?,
        state: ServerState {
            term: fields.get("term")?,
            vote: fields.get("vote"),
            leads: fields.get("leads"),
            commit: fields.get("commit"),
            applied: fields.get("applied"),
            last: log.as_ref().map(|log| log.last),
            log: log.unwrap_or_default(),
            members: members.as_deref().map(Members::from_ids),
        },
        causes: parse_causes(fields),
    })
}

fn parse_rpc<'a>(rpc: u64, fields: &Object<'a>) -> Option<Line<'a>> {
    if let Some(call) = fields.raw("call") {
        let call = call.text()?;
        let Some(to) = fields.get("to") else {
            return Some(Line::Undeliverable { call });
        };
        return Some(Line::Request(Request {
            rpc,
            from: fields.get("from")?,
            to,
            call,
            fields: Fields::from_json(fields.raw("args")),
            causes: parse_causes(fields),
        }));
    }
    let step = match fields.text("is") {
        "there" => Step::Delivered,
        "answered" => Step::Responded,
        "back" => Step::Returned(Fields::from_json(fields.raw("reply"))),
        "lost" => Step::Lost,
        "unsaved" => Step::Unsaved,
        _ => return None,
    };
    Some(Line::Progress { rpc, step })
}

/// Parses an `ApplyMsg`, whose field names differ between editions of the lab.
fn parse_apply_msg(message: &Object<'_>) -> Applied {
    if message.get("SnapshotValid") == Some(true) {
        let index = message.get("SnapshotIndex");
        return Applied::Snapshot { index };
    }
    if message.get("UseSnapshot") == Some(true) {
        return Applied::Snapshot { index: None };
    }
    // A solution that replaced `CommandValid` may send other kinds of messages with an index.
    let index = match message.get("CommandValid") {
        Some(true) => message.get("CommandIndex").or_else(|| message.get("Index")),
        Some(false) => None,
        None => message.get("Index"),
    };
    let Some(index) = index else {
        return Applied::Other;
    };
    let command = message.raw("Command").map_or("", Raw::source);
    let hash = crate::hash(command.as_bytes());
    Applied::Command { index, hash }
}

fn parse_field_names(kit: &Object<'_>) -> FieldNames {
    let keys = [
        (Field::Term, "term"),
        (Field::Vote, "vote"),
        (Field::Leads, "role"),
        (Field::Log, "log"),
        (Field::Commit, "commit"),
        (Field::Applied, "applied"),
    ];
    let name = |(field, key)| Some((field, kit.raw(key)?.text()?.to_owned()));
    FieldNames(keys.into_iter().filter_map(name).collect())
}

fn parse_client_value<'a>(fields: &Object<'a>) -> Option<Text<'a>> {
    Some(match fields.raw("value") {
        None => Text::Absent,
        Some(value) if value.source() == "null" => Text::Unknown,
        Some(value) => Text::Known {
            after: fields.raw("after").map_or(Some(None), Raw::decode)?,
            rest: value.text()?.as_bytes(),
        },
    })
}

fn parse_store_line<'a>(key: &str, tag: Raw<'a>, fields: &Object<'a>) -> Option<StoreLine<'a>> {
    Some(StoreLine {
        server: tag.scalar()?,
        saved: parse_saved_data(key, fields)?,
        causes: parse_causes(fields),
    })
}

fn parse_saved_data<'a>(key: &str, fields: &Object<'a>) -> Option<Saved<'a>> {
    Some(match key {
        "wrote" => Saved::Applied {
            index: fields.get("index"),
            commit: fields.get("commit"),
            rows: fields.get("rows")?,
            digest: fields.get("keys").zip(fields.get("sum")),
            has_strays: fields.raw("strays").is_some(),
            last: fields.get("last"),
        },
        _ => Saved::Region {
            version: fields.get("version")?,
            conf: fields.get("conf")?,
            keys: (fields.text("from"), fields.text("to")),
            members: fields.decode("members").unwrap_or_default(),
            stores: fields.decode("stores"),
            is_removed: fields.get("removed")?,
        },
    })
}
