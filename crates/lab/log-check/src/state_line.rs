//! JSON lines: state lines, the state trace of etcd's core, and messages of structured loggers.

use crate::claim::{Claim, Source};
use crate::json::{Value, object};

/// What a JSON object is.
#[derive(Debug)]
pub(crate) enum Json<'a> {
    /// The state of a server.
    Claim(Box<Claim<'a>>),
    /// The state of a server without its life, which proves nothing.
    Lifeless,
    /// A logger's message, which is read as text.
    Message(&'a [u8]),
    /// Something else.
    Other,
}

/// Reads the object at the start of `text`, and gives the names of unknown fields of a state line
/// to `unknown`. Absent if it is no whole object.
pub(crate) fn read<'a>(
    text: &'a [u8],
    claim: Claim<'a>,
    mut unknown: impl FnMut(&'a [u8]),
) -> Option<(usize, Json<'a>)> {
    let (mut claim, mut event, mut message) = (claim, None, None);
    let (mut is_whole, mut others) = (true, 0);
    let mut strange = [None; 4];
    let length = object(text, |key, value| match key {
        b"event" => event = Some(value),
        b"msg" => message = value.name(),
        _ => match field(&mut claim, key, value) {
            Field::Read => {}
            Field::Wrong => is_whole = false,
            Field::Unknown => {
                if let Some(place) = strange.get_mut(others) {
                    *place = Some(key);
                }
                others += 1;
            }
        },
    })?;
    if let Some(event) = event {
        return Some((length, trace(event, claim)));
    }
    if let Some(message) = message {
        return Some((length, Json::Message(message)));
    }
    if claim.server.is_empty() || claim.term.is_none() || !is_whole {
        return Some((length, Json::Other));
    }
    if claim.life.is_none() {
        return Some((length, Json::Lifeless));
    }
    strange.into_iter().flatten().for_each(&mut unknown);
    claim.source = Source::State;
    finish(&mut claim);
    Some((length, Json::Claim(Box::new(claim))))
}

/// What became of a field.
enum Field {
    Read,
    Unknown,
    Wrong,
}

fn field<'a>(claim: &mut Claim<'a>, key: &[u8], value: Value<'a>) -> Field {
    let read = match key {
        b"id" => value.name().map(|name| claim.server = name),
        b"group" => value.name().map(|name| claim.group = name),
        b"life" => value.name().map(|life| claim.life = Some(life)),
        b"vote" => value.name().map(|vote| claim.vote = Some(vote)),
        b"term" => number(value, &mut claim.term),
        b"commit" => number(value, &mut claim.commit),
        b"last" => number(value, &mut claim.last),
        b"applied" => number(value, &mut claim.applied),
        b"us" => number(value, &mut claim.us),
        b"leads" => value.flag().map(|leads| claim.leads = Some(leads)),
        b"log" => value.pairs(&mut claim.log.terms),
        b"sum" => {
            claim.sum = Some(hash(value.text()));
            Some(())
        }
        _ => return Field::Unknown,
    };
    read.map_or(Field::Wrong, |()| Field::Read)
}

fn number(value: Value<'_>, place: &mut Option<u64>) -> Option<()> {
    // Some count from -1 where nothing is there.
    *place = match value.name()? {
        b"-1" | b"null" => None,
        _ => Some(value.number()?),
    };
    Some(())
}

/// Without the last index, a log is known up to where its last term begins.
fn finish(claim: &mut Claim<'_>) {
    let begins = claim.log.terms.last().map_or(0, |(index, _)| *index);
    claim.log.last = claim.last.unwrap_or(begins);
    claim.log.check();
}

/// An event of the state trace of etcd's core. An event carries the state of its node.
fn trace<'a>(event: Value<'a>, mut claim: Claim<'a>) -> Json<'a> {
    let (mut name, mut state, mut properties) = (None, None, None);
    let read = object(event.text(), |key, value| match key {
        b"name" => name = value.name(),
        b"nid" => claim.server = value.name().unwrap_or_default(),
        b"role" => claim.leads = value.name().map(|role| role == b"StateLeader"),
        b"log" => claim.last = value.number(),
        b"state" => state = Some(value),
        b"prop" => properties = Some(value),
        _ => {}
    });
    let (Some(_), Some(name), Some(state)) = (read, name, state) else {
        return Json::Other;
    };
    // What is told before the state was loaded says term 0.
    claim.starts = name == b"InitState";
    let is_early = claim.starts || name == b"ApplyConfChange";
    if !is_early {
        object(state.text(), |key, value| {
            field(&mut claim, key, value);
        });
        if let Some(properties) = properties {
            object(properties.text(), |key, value| {
                if key == b"log" {
                    field(&mut claim, key, value);
                }
            });
        }
    } else {
        (claim.leads, claim.last) = (None, None);
    }
    claim.source = Source::Core;
    finish(&mut claim);
    Json::Claim(Box::new(claim))
}

/// FNV-1a.
pub(crate) fn hash(text: &[u8]) -> u64 {
    let add = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    text.iter().fold(0xcbf2_9ce4_8422_2325, add)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claim(text: &str) -> Option<Claim<'_>> {
        match read(text.as_bytes(), Claim::default(), |_| {}) {
            Some((_, Json::Claim(claim))) => Some(*claim),
            _ => None,
        }
    }

    #[test]
    fn a_state_line_is_read_whole_or_not_at_all() {
        let line = r#"{"us":4215000,"id":0,"life":"0xc000126000","term":3,"vote":-1,"leads":true,
            "commit":4,"last":6,"log":[[0,0],[1,1],[5,3]]}"#
            .replace("\n            ", "");
        let state = claim(&line).expect("a state line");
        assert_eq!(
            (state.server, state.vote),
            (b"0".as_slice(), Some(b"-1".as_slice()))
        );
        assert_eq!(
            (state.term, state.commit, state.us),
            (Some(3), Some(4), Some(4_215_000))
        );
        assert_eq!(state.log.term(5), Some(3));
        assert!(claim(&line.replace("\"term\":3", "\"term\":\"x\"")).is_none());
        assert!(claim(&line.replace("[5,3]", "[5]")).is_none());
        assert!(claim(&line.replace("\"id\":0,", "")).is_none());
        let lifeless = line.replace("\"life\":\"0xc000126000\",", "");
        assert!(claim(&lifeless).is_none());
    }

    #[test]
    fn an_event_of_the_trace_is_a_state_of_the_core() {
        let line = r#"{"event":{"name":"BecomeLeader","nid":"2","state":{"term":2,"vote":"2",
            "commit":5},"role":"StateLeader","log":5,"conf":[["1","2","3"],[]]}}"#
            .replace("\n            ", "");
        let event = claim(&line).expect("an event");
        assert_eq!((event.server, event.term), (b"2".as_slice(), Some(2)));
        assert_eq!((event.leads, event.last), (Some(true), Some(5)));
        let line = line.replace("BecomeLeader", "InitState");
        let start = claim(&line).expect("a start");
        assert!(start.starts && start.term.is_none() && start.last.is_none());
    }
}
