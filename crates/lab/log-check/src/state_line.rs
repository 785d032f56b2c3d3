//! Parses JSON lines: state lines, the etcd/raft state trace, and structured log messages.

use trace::json::{Object, Raw};

use crate::claim::{Claim, Source};

/// A JSON log line, classified by its contents.
#[derive(Debug)]
pub(crate) enum Json<'a> {
    /// The state of a server.
    Claim(Box<Claim<'a>>),
    /// A state line without an incarnation ID, which cannot be checked.
    MissingIncarnation,
    /// A structured log message, to be parsed as text.
    Message(&'a [u8]),
    /// An unrecognized object.
    Other,
}

/// Parses the JSON object at the start of `text`, and returns it with the remaining text. Returns
/// `None` if the JSON is invalid.
///
/// If the object is a state line, calls `unknown` with the names of up to four unrecognized fields.
pub(crate) fn parse_json_line<'a>(
    text: &'a str,
    unknown: impl FnMut(&'a [u8]),
) -> Option<(Json<'a>, &'a str)> {
    let (object, rest) = Object::parse_prefix(text)?;
    let json = match (object.raw("event"), object.raw("msg").and_then(parse_name)) {
        (Some(event), _) => parse_etcd_event(event, &object).unwrap_or(Json::Other),
        (None, Some(message)) => Json::Message(message),
        (None, None) => parse_state_line(&object, unknown),
    };
    Some((json, rest))
}

fn parse_state_line<'a>(object: &Object<'a>, unknown: impl FnMut(&'a [u8])) -> Json<'a> {
    let (mut claim, mut others) = (Claim::default(), Vec::new());
    for (key, value) in object.iter() {
        match parse_field_into_claim(&mut claim, key, value) {
            Some(true) => {}
            Some(false) => others.push(key.as_bytes()),
            None => return Json::Other,
        }
    }
    if claim.server.is_empty() || claim.term.is_none() {
        return Json::Other;
    }
    if claim.incarnation.is_none() {
        return Json::MissingIncarnation;
    }
    others.into_iter().take(4).for_each(unknown);
    finish_claim(claim, Source::State)
}

/// Parses a field into `claim`. Returns whether `key` is known, or `None` if `value` is invalid.
fn parse_field_into_claim<'a>(claim: &mut Claim<'a>, key: &str, value: Raw<'a>) -> Option<bool> {
    match key {
        "id" => claim.server = parse_name(value)?,
        "group" => claim.group = parse_name(value)?,
        "life" => claim.incarnation = Some(parse_name(value)?),
        "vote" => claim.vote = Some(parse_name(value)?),
        "term" => claim.term = parse_optional_number(value)?,
        "commit" => claim.commit = parse_optional_number(value)?,
        "last" => claim.last = parse_optional_number(value)?,
        "applied" => claim.applied = parse_optional_number(value)?,
        "us" => claim.us = parse_optional_number(value)?,
        "leads" => claim.leads = Some(value.scalar()?),
        "log" => claim.log.terms = value.decode()?,
        "sum" => claim.sum = Some(trace::hash(value.source().as_bytes())),
        "event" | "msg" => {}
        _ => return Some(false),
    }
    Some(true)
}

fn parse_name(value: Raw<'_>) -> Option<&[u8]> {
    value.text().map(str::as_bytes)
}

/// Parses a number that may be absent. Returns `None` if the value is invalid.
fn parse_optional_number(value: Raw<'_>) -> Option<Option<u64>> {
    // Some implementations use -1 for "none".
    match value.text()? {
        "-1" | "null" => Some(None),
        _ => value.scalar().map(Some),
    }
}

/// Sets the source and the last log index of the parsed server state `claim`. If the line has no
/// last index, the log is assumed to end at the first entry of its last term.
fn finish_claim(mut claim: Claim<'_>, source: Source) -> Json<'_> {
    let last_term_start = claim.log.terms.last().map_or(0, |(index, _)| *index);
    claim.log.last = claim.last.unwrap_or(last_term_start);
    claim.log.clear_if_invalid();
    Json::Claim(Box::new(Claim { source, ..claim }))
}

/// Parses an event from the etcd/raft state trace. Each event includes the node's state.
fn parse_etcd_event<'a>(event: Raw<'a>, line: &Object<'a>) -> Option<Json<'a>> {
    let event = event.object()?;
    let (kind, state) = (event.raw("name")?.text()?, event.raw("state")?);
    let mut claim = Claim::default();
    for (key, value) in line.iter() {
        parse_field_into_claim(&mut claim, key, value);
    }
    claim.server = event.raw("nid").and_then(parse_name).unwrap_or(claim.server);
    claim.starts = kind == "InitState";
    // Ignore the state in these events, because they can report term 0 before the persisted state
    // is loaded.
    if claim.starts || kind == "ApplyConfChange" {
        (claim.leads, claim.last) = (None, None);
    } else {
        let role = event.raw("role").and_then(Raw::text);
        claim.leads = role.map(|role| role == "StateLeader");
        claim.last = event.get("log");
        for (key, value) in state.object().iter().flat_map(Object::iter) {
            parse_field_into_claim(&mut claim, key, value);
        }
        let properties = event.raw("prop").and_then(Raw::object);
        if let Some(log) = properties.and_then(|properties| properties.raw("log")) {
            parse_field_into_claim(&mut claim, "log", log);
        }
    }
    Some(finish_claim(claim, Source::Core))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_claim(text: &str) -> Option<Claim<'_>> {
        match parse_json_line(text, |_| {}) {
            Some((Json::Claim(claim), _)) => Some(*claim),
            _ => None,
        }
    }

    #[test]
    fn rejects_state_line_with_invalid_fields() {
        let line = r#"{"us":4215000,"id":0,"life":"0xc000126000","term":3,"vote":-1,"leads":true,
            "commit":4,"last":6,"log":[[0,0],[1,1],[5,3]]}"#
            .replace("\n            ", "");
        let state = parse_claim(&line).expect("state line should parse");
        assert_eq!((state.server, state.vote), (b"0".as_slice(), Some(b"-1".as_slice())));
        assert_eq!((state.term, state.commit, state.us), (Some(3), Some(4), Some(4_215_000)));
        assert_eq!(state.log.term(5), Some(3));
        assert!(parse_claim(&line.replace("\"term\":3", "\"term\":\"x\"")).is_none());
        assert!(parse_claim(&line.replace("[5,3]", "[5]")).is_none());
        assert!(parse_claim(&line.replace("\"id\":0,", "")).is_none());
        let no_incarnation = line.replace("\"life\":\"0xc000126000\",", "");
        assert!(parse_claim(&no_incarnation).is_none());
    }

    #[test]
    fn parses_etcd_state_trace_event() {
        let line = r#"{"event":{"name":"BecomeLeader","nid":"2","state":{"term":2,"vote":"2",
            "commit":5},"role":"StateLeader","log":5,"conf":[["1","2","3"],[]]}}"#
            .replace("\n            ", "");
        let event = parse_claim(&line).expect("event should parse");
        assert_eq!((event.server, event.term), (b"2".as_slice(), Some(2)));
        assert_eq!((event.leads, event.last), (Some(true), Some(5)));
        let line = line.replace("BecomeLeader", "InitState");
        let start = parse_claim(&line).expect("start event should parse");
        assert!(start.starts && start.term.is_none() && start.last.is_none());
    }
}
