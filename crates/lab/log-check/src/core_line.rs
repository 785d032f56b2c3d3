//! Parses log messages from etcd/raft and raft-rs, as emitted by etcd, TiKV and similar systems.
//! Also accepts TinyKV lines with a peer tag (`[region 1] 2 became leader at term 6`).
//!
//! Patterns are matched as substrings, so they may appear anywhere in a line.

use crate::claim::{Claim, Source};

/// Parses a Raft library message. Returns `None` if the line has nothing to check.
pub(crate) fn parse_library_line(text: &[u8]) -> Option<Claim<'_>> {
    let line = Line::new(text)?;
    if let Some((before, after)) = line.text.split_once("became ") {
        let (role, after) = after.split_once(" at term ")?;
        let leads = match role {
            "leader" => Some(true),
            "candidate" | "follower" | "pre-candidate" => Some(false),
            _ => return None,
        };
        let term = Some(first_number(after)?);
        return line
            .attribute_to_server(last_word(before), Claim { leads, term, ..Claim::default() });
    }
    if let Some((_, after)) = line.text.split_once("newRaft") {
        let value = |name| first_number(after.split_once(name)?.1);
        let start = Claim {
            starts: true,
            term: value(", term: "),
            commit: value(", commit: "),
            last: value("lastindex: "),
            ..Claim::default()
        };
        return line.attribute_to_server(first_word(after.trim_start()), start);
    }
    line.parse_vote()
}

/// A log line and the peer context added by the logger.
struct Line<'a> {
    text: &'a str,
    /// The peer ID, if the logger includes it.
    peer: Option<&'a str>,
    group: &'a str,
}

impl<'a> Line<'a> {
    fn new(text: &'a [u8]) -> Option<Self> {
        let text = std::str::from_utf8(text).ok()?;
        // Most lines are unrelated, so reject them with a cheap check first.
        if !text.contains(" at term ") && !text.contains("newRaft") {
            return None;
        }
        let value = |names: [&str; 2]| {
            let (_, after) = names.into_iter().find_map(|name| text.split_once(name))?;
            Some(first_word(after))
        };
        Some(Self {
            text,
            peer: value(["raft_id=", "raft_id: "]),
            group: value(["region_id=", "region_id: "])
                .or_else(|| value(["channel=", "channel: "]))
                .or_else(|| value(["[region ", "[region="]))
                .unwrap_or_default(),
        })
    }

    /// Sets the server and group of `claim`, preferring the logger's peer ID to `server`.
    ///
    /// Returns `None` if the line has only a short server ID and no group. Such a line is probably
    /// a student's debug output, which often uses the same wording.
    fn attribute_to_server(&self, server: &'a str, claim: Claim<'a>) -> Option<Claim<'a>> {
        let server = self.peer.unwrap_or(server);
        let is_core = self.peer.is_some() || !self.group.is_empty() || server.len() >= 8;
        let is_id = !server.is_empty() && server.bytes().all(|byte| byte.is_ascii_hexdigit());
        (is_core && is_id).then_some(Claim {
            source: Source::Core,
            server: server.as_bytes(),
            group: self.group.as_bytes(),
            ..claim
        })
    }

    /// Parses a vote. Pre-votes are ignored because they are not binding. Example:
    /// `A [logterm: 1, index: 3, vote: 0] cast MsgVote for B [logterm: 1, index: 3] at term 2`
    fn parse_vote(&self) -> Option<Claim<'a>> {
        let (before, own) = self.text.split_once("[logterm: ")?;
        let (own, after) = own.split_once("] ")?;
        let after = after.strip_prefix("cast ").or_else(|| after.strip_prefix("voted "))?;
        let after = after.strip_prefix("MsgVote ").or_else(|| after.strip_prefix("vote "));
        let after = after.unwrap_or_default().strip_prefix("for ")?;
        let (candidate, theirs) = after.split_once(" [logterm: ")?;
        let (theirs, after) = theirs.split_once("] at term ")?;
        if self.text.contains("PreVote") {
            return None;
        }
        let end = |text: &str| {
            let (term, index) = text.split_once(", index: ")?;
            Some((first_number(term)?, first_number(index)?))
        };
        let vote = Claim {
            term: Some(first_number(after)?),
            vote: Some(candidate.as_bytes()),
            compared: end(own).zip(end(theirs)).map(|(own, theirs)| [own, theirs]),
            ..Claim::default()
        };
        self.attribute_to_server(last_word(before), vote)
    }
}

fn first_word(text: &str) -> &str {
    let mut words = text.split(|ch: char| !ch.is_alphanumeric() && ch != '-' && ch != '_');
    words.next().unwrap_or_default()
}

fn last_word(text: &str) -> &str {
    let text = text.trim_end();
    let mut words = text.rsplit(|ch: char| !ch.is_ascii_alphanumeric());
    words.next().unwrap_or_default()
}

fn first_number(text: &str) -> Option<u64> {
    let end = text.find(|ch: char| !ch.is_ascii_digit());
    text[..end.unwrap_or(text.len())].parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Server, group, term, leader flag and vote.
    type Summary = (String, String, Option<u64>, Option<bool>, Option<String>);

    fn parse_summary(text: &str) -> Option<Summary> {
        let to_string = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let claim = parse_library_line(text.as_bytes())?;
        let (server, group) = (to_string(claim.server), to_string(claim.group));
        Some((server, group, claim.term, claim.leads, claim.vote.map(to_string)))
    }

    #[test]
    fn parses_etcd_and_tikv_role_changes() {
        let etcd = parse_summary("2026-01-05 raft: 8a1f00000000000c became leader at term 6");
        let own = ("8a1f00000000000c".to_owned(), String::new(), Some(6), Some(true), None);
        assert_eq!(etcd, Some(own));
        let tikv = "[INFO] [\"became leader at term 6\"] [term=6] [raft_id=49] [region_id=48]";
        let own = ("49".to_owned(), "48".to_owned(), Some(6), Some(true), None);
        assert_eq!(parse_summary(tikv), Some(own));
    }

    #[test]
    fn parses_region_and_peer_from_tinykv_tag() {
        let line = "2026/01/05 peer.go:90: [info] [region 1] 2 became leader at term 6";
        let own = ("2".to_owned(), "1".to_owned(), Some(6), Some(true), None);
        assert_eq!(parse_summary(line), Some(own));
    }

    #[test]
    fn parses_votes_and_ignores_pre_votes() {
        let line = "8a1f00000000000c [logterm: 3, index: 90, vote: 0] cast MsgVote for \
            9b2e00000000000d [logterm: 3, index: 89] at term 4";
        let claim = parse_library_line(line.as_bytes()).expect("vote should parse");
        assert_eq!(claim.vote, Some(b"9b2e00000000000d".as_slice()));
        assert_eq!(claim.compared, Some([(3, 90), (3, 89)]));
        assert!(parse_library_line(line.replace("MsgVote", "MsgPreVote").as_bytes()).is_none());
        let tikv = "[\"[logterm: 6, index: 10, vote: 0] cast vote for 13 [logterm: 6, index: 10] \
            at term 7\"] [\"msg type\"=MsgRequestVote] [term=7] [raft_id=12] [region_id=10]";
        assert_eq!(parse_summary(tikv).expect("vote should parse").4, Some("13".to_owned()));
        assert!(
            parse_library_line(tikv.replace("RequestVote", "RequestPreVote").as_bytes()).is_none()
        );
    }

    #[test]
    fn start_line_reports_persisted_state() {
        let line = "raft: newRaft 8a1f00000000000c [peers: [], term: 5, commit: 7, applied: 0, \
            lastindex: 9, lastterm: 5]";
        let claim = parse_library_line(line.as_bytes()).expect("start line should parse");
        assert!(claim.starts);
        assert_eq!((claim.term, claim.commit, claim.last), (Some(5), Some(7), Some(9)));
    }

    #[test]
    fn ignores_unrelated_lines() {
        assert!(parse_library_line(b"s1 became leader at term 3").is_none());
        let line = b"raft.node: 8a1f00000000000c elected leader 9b at term 3";
        assert!(parse_library_line(line).is_none());
    }
}
