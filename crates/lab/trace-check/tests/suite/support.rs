//! A builder for traces of small clusters in raftkit's format.

use i18n::{Lang, Message};
use trace_check::{Outline, TraceChecker, TraceOutcome, TraceViolation};

/// Translates a message to English.
pub(crate) fn en(message: &Message) -> String {
    trace_check::locale(Lang::En).translate(message)
}

/// Translates a message to Chinese.
pub(crate) fn zh(message: &Message) -> String {
    trace_check::locale(Lang::Zh).translate(message)
}

/// The state of a server. `log` holds the term of each entry.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Server {
    pub(crate) incarnation: u64,
    pub(crate) term: u64,
    pub(crate) vote: i64,
    pub(crate) leads: bool,
    pub(crate) commit: usize,
    /// The applied index, or `None` to omit it from the trace.
    pub(crate) applied: Option<usize>,
    /// Number of compacted entries.
    pub(crate) snapshot: usize,
    pub(crate) log: Vec<u64>,
}

/// A trace under construction.
#[derive(Debug, Clone, Default)]
pub(crate) struct Trace {
    pub(crate) us: u64,
    pub(crate) servers: Vec<Server>,
    /// The membership that all servers report, or `None` if it is static.
    pub(crate) members: Option<Vec<usize>>,
    rpc: u64,
    incarnations: u64,
    lines: Vec<String>,
}

/// Creates a cluster of `size` running servers.
pub(crate) fn new_cluster(size: usize) -> Trace {
    let mut trace = Trace { us: 1_000, servers: vec![Server::default(); size], ..Trace::default() };
    for id in 0..size {
        trace.servers[id].vote = -1;
        trace.start_server(id);
    }
    trace
}

impl Trace {
    pub(crate) fn emit_event(&mut self, text: &str) {
        self.lines.push(format!("{{\"us\":{},{text}}}", self.us));
    }

    /// Appends a line of test output.
    pub(crate) fn print_output(&mut self, text: &str) {
        self.lines.push(text.to_owned());
    }

    /// Advances the clock by `ms` milliseconds.
    pub(crate) fn wait(&mut self, ms: u64) -> &mut Self {
        self.us += ms * 1_000;
        self
    }

    pub(crate) fn start_server(&mut self, id: usize) {
        self.incarnations += 1;
        self.servers[id].incarnation = self.incarnations;
        let (incarnation, size) = (self.incarnations, self.servers.len());
        self.emit_event(&format!("\"start\":{id},\"incarnation\":{incarnation},\"of\":{size}"));
        self.emit_state(id, "raft.go:900", "Make", "");
    }

    pub(crate) fn kill_server(&mut self, id: usize) {
        let incarnation = self.servers[id].incarnation;
        self.emit_event(&format!("\"kill\":{id},\"incarnation\":{incarnation}"));
    }

    /// Restarts a server. `restore` can modify the state that the server restarts with.
    pub(crate) fn restart(&mut self, id: usize, restore: impl FnOnce(&mut Server)) {
        self.wait(5).kill_server(id);
        self.wait(5);
        let server = &mut self.servers[id];
        (server.leads, server.commit) = (false, server.snapshot);
        restore(server);
        self.start_server(id);
        self.wait(5);
    }

    /// Modifies a server's state and emits a state line with the given source location.
    pub(crate) fn update_server(
        &mut self,
        id: usize,
        (line, function): (&str, &str),
        change: impl FnOnce(&mut Server),
    ) {
        let old = self.servers[id].clone();
        change(&mut self.servers[id]);
        let new = &self.servers[id];
        let changes = [
            ("term", old.term != new.term),
            ("vote", old.vote != new.vote),
            ("leads", old.leads != new.leads),
            ("commit", old.commit != new.commit),
            ("applied", old.applied != new.applied),
            ("log", old.log != new.log),
            ("cut", old.log.len() > new.log.len()),
        ];
        let changed = changes.iter().filter(|(_, is_changed)| *is_changed);
        let by: Vec<String> = changed.map(|(name, _)| format!("\"{name}\":\"{line}\"")).collect();
        if old != *new {
            self.emit_state(id, line, function, &by.join(","));
        }
    }

    fn emit_state(&mut self, id: usize, at: &str, function: &str, by: &str) {
        let server = &self.servers[id];
        let mut log: Vec<String> = Vec::new();
        for (nth, term) in server.log.iter().enumerate().skip(server.snapshot) {
            if nth == server.snapshot || server.log[nth - 1] != *term {
                log.push(format!("[{},{term}]", nth + 1));
            }
        }
        let Server { incarnation, term, vote, leads, commit, .. } = server;
        let members = self.members.as_ref();
        let members = members.map_or(String::new(), |members| format!("\"peers\":{members:?},"));
        let applied =
            server.applied.map_or(String::new(), |applied| format!("\"applied\":{applied},"));
        let (last, log) = (server.log.len(), log.join(","));
        let state = format!(
            "\"id\":{id},\"incarnation\":{incarnation},\"term\":{term},\
             \"vote\":{vote},\"leads\":{leads},\
            \"commit\":{commit},{applied}\"last\":{last},\"log\":[{log}],{members}\"at\":\"{at}\",\
            \"in\":\"{function}\",\"by\":{{{by}}}"
        );
        self.emit_event(&state);
    }

    /// Sends and delivers a request with the fields `args`. Returns the RPC ID.
    pub(crate) fn send_request(
        &mut self,
        (from, to): (usize, usize),
        call: &str,
        args: &str,
    ) -> u64 {
        self.rpc += 1;
        let rpc = self.rpc;
        self.emit_event(&format!(
            "\"rpc\":{rpc},\"from\":{from},\"to\":{to},\"call\":\"{call}\",\"args\":{{{args}}}"
        ));
        self.wait(1);
        self.emit_event(&format!("\"rpc\":{rpc},\"is\":\"there\""));
        rpc
    }

    pub(crate) fn respond(&mut self, rpc: u64, reply: &str) {
        self.emit_event(&format!("\"rpc\":{rpc},\"is\":\"answered\""));
        self.wait(1);
        self.emit_event(&format!("\"rpc\":{rpc},\"is\":\"back\",\"reply\":{{{reply}}}"));
    }

    /// Emits a vote request and its response.
    pub(crate) fn request_vote(&mut self, candidate: usize, voter: usize, is_granted: bool) {
        let term = self.servers[candidate].term;
        let rpc = self.send_vote_request(candidate, voter);
        self.update_server(voter, ("raft.go:187", "RequestVote"), |voter| {
            if term > voter.term {
                (voter.term, voter.vote, voter.leads) = (term, -1, false);
            }
            if is_granted {
                voter.vote = i64::try_from(candidate).expect("server ID should fit in i64");
            }
        });
        let term = self.servers[voter].term;
        self.respond(rpc, &format!("\"Term\":{term},\"VoteGranted\":{is_granted}"));
    }

    pub(crate) fn send_vote_request(&mut self, candidate: usize, voter: usize) -> u64 {
        let server = &self.servers[candidate];
        let (term, last) = (server.term, server.log.len());
        let of = server.log.last().copied().unwrap_or(0);
        let args = format!(
            "\"Term\":{term},\"CandidateId\":{candidate},\"LastLogIndex\":{last},\
            \"LastLogTerm\":{of}"
        );
        self.send_request((candidate, voter), "RequestVote", &args)
    }

    /// Makes a server a candidate in the next term, without sending vote requests.
    pub(crate) fn campaign(&mut self, id: usize) {
        self.update_server(id, ("raft.go:210", "startElection"), |server| {
            server.term += 1;
            server.vote = i64::try_from(id).expect("server ID should fit in i64");
            server.leads = false;
        });
    }

    /// Elects `leader` with the votes of `voters`, then sends them heartbeats.
    pub(crate) fn elect(&mut self, leader: usize, voters: &[usize]) {
        self.campaign(leader);
        for voter in voters {
            self.request_vote(leader, *voter, true);
        }
        self.become_leader(leader);
        for voter in voters {
            self.exchange_append(leader, *voter);
        }
    }

    pub(crate) fn become_leader(&mut self, leader: usize) {
        self.update_server(leader, ("raft.go:219", "startElection"), |server| {
            server.leads = true;
        });
    }

    /// Proposes a command to the leader.
    pub(crate) fn propose(&mut self, leader: usize) {
        let term = self.servers[leader].term;
        self.update_server(leader, ("raft.go:300", "Start"), |server| {
            server.log.push(term);
        });
        let index = self.servers[leader].log.len();
        self.emit_event(&format!(
            "\"command\":{index},\"to\":{leader},\"in\":{term},\"is\":{index}"
        ));
    }

    /// Sends the follower its missing entries in an `AppendEntries` request, and emits a successful
    /// response.
    pub(crate) fn exchange_append(&mut self, leader: usize, follower: usize) {
        let log = &self.servers[follower].log;
        let own = &self.servers[leader].log;
        let same = log.iter().zip(own).take_while(|(one, other)| one == other);
        let previous = same.count();
        self.exchange_append_after(leader, follower, previous);
    }

    pub(crate) fn exchange_append_after(
        &mut self,
        leader: usize,
        follower: usize,
        previous: usize,
    ) {
        let rpc = self.send_append(leader, follower, previous);
        let Server { term, log, commit, .. } = self.servers[leader].clone();
        self.update_server(follower, ("raft.go:240", "AppendEntries"), |server| {
            if term > server.term {
                (server.term, server.vote) = (term, -1);
            }
            server.leads = false;
            if !server.log.starts_with(&log) {
                server.log.truncate(previous);
                server.log.extend(&log[previous..]);
            }
            server.commit = server.commit.max(commit.min(log.len()));
        });
        self.respond(rpc, &format!("\"Term\":{term},\"Success\":true"));
    }

    pub(crate) fn send_append(&mut self, leader: usize, follower: usize, previous: usize) -> u64 {
        let server = &self.servers[leader];
        let (term, commit) = (server.term, server.commit);
        let entries = server.log[previous..].iter();
        let entries: Vec<String> = entries.map(|term| format!("[1,{term}]")).collect();
        let of = server.log[..previous].last().unwrap_or(&0);
        let args = format!(
            "\"Term\":{term},\"LeaderId\":{leader},\"PrevLogIndex\":{previous},\
            \"PrevLogTerm\":{of},\"Entries\":[{}],\"LeaderCommit\":{commit}",
            entries.join(",")
        );
        self.send_request((leader, follower), "AppendEntries", &args)
    }

    pub(crate) fn set_commit(&mut self, leader: usize, index: usize) {
        self.update_server(leader, ("raft.go:350", "advanceCommit"), |server| {
            server.commit = index;
        });
    }

    /// Proposes a command, replicates it to `followers` and commits it.
    pub(crate) fn commit_new_entry(&mut self, leader: usize, followers: &[usize]) {
        self.propose(leader);
        for follower in followers {
            self.exchange_append(leader, *follower);
        }
        let last = self.servers[leader].log.len();
        self.set_commit(leader, last);
        for follower in followers {
            self.exchange_append(leader, *follower);
        }
    }

    pub(crate) fn apply_command(&mut self, id: usize, index: usize, command: u64) {
        let incarnation = self.servers[id].incarnation;
        self.emit_event(&format!(
            "\"apply\":{id},\"incarnation\":{incarnation},\"is\":{{\"CommandValid\":true,\
            \"Command\":{command},\"CommandIndex\":{index}}}"
        ));
    }

    pub(crate) fn apply_snapshot(&mut self, id: usize, index: usize) {
        let incarnation = self.servers[id].incarnation;
        self.emit_event(&format!(
            "\"apply\":{id},\"incarnation\":{incarnation},\"is\":{{\"CommandValid\":false,\
            \"SnapshotValid\":true,\"SnapshotIndex\":{index}}}"
        ));
    }

    pub(crate) fn outcome(&self) -> TraceOutcome {
        check_trace(&self.lines)
    }

    pub(crate) fn violation(&self) -> Option<TraceViolation> {
        self.outcome().broken
    }

    /// Returns the line that is blamed in a solution with these [`outline`] functions.
    pub(crate) fn blamed_line(&self, functions: &str) -> Option<u32> {
        let mut violation = self.violation().expect("expected a violation");
        violation.resolve_locations(&outline(functions));
        violation.location().map(|code| code.line)
    }

    /// Asserts that no violation is reported.
    pub(crate) fn assert_no_violation(&self) {
        let violation = self.violation();
        let title = violation.as_ref().map(|violation| en(&violation.title()));
        assert_eq!(title, None, "{violation:#?}\n{}", self.lines.join("\n"));
    }

    /// Returns the violation's title, the blamed source line, and the descriptions of its events.
    pub(crate) fn explanation(&self) -> (String, String, Vec<String>) {
        let violation = self.violation();
        let violation = violation
            .unwrap_or_else(|| panic!("no violation in trace:\n{}", self.lines.join("\n")));
        let line = violation.location().map(|code| match code.line {
            0 => code.function.clone(),
            line => format!("{}:{line} {}", code.file, code.function),
        });
        let moments = violation.moments.iter();
        let moments = moments.map(|moment| en(&moment.title())).collect();
        (en(&violation.title()), line.unwrap_or_default(), moments)
    }

    /// Returns the trace as newline-separated bytes.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        self.lines.join("\n").into_bytes()
    }

    pub(crate) fn lines(&self) -> &[String] {
        &self.lines
    }
}

/// Asserts a violation with the given title, blamed line and events.
pub(crate) fn assert_explanation(trace: &Trace, title: &str, line: &str, moments: &[&str]) {
    let actual = trace.explanation();
    let moments = moments.iter().map(ToString::to_string).collect();
    assert_eq!(actual, (title.to_owned(), line.to_owned(), moments));
}

/// Parses the outline of a `raft.go` whose functions are these JSON objects.
pub(crate) fn outline(functions: &str) -> Outline {
    let json = format!(r#"{{"raft.go":{{"functions":[{functions}]}}}}"#);
    serde_json::from_str(&json).expect("outline should parse")
}

pub(crate) fn check_trace(lines: &[String]) -> TraceOutcome {
    let mut checker = TraceChecker::new();
    for line in lines {
        checker.check_line(line.as_bytes());
    }
    checker.finish()
}
