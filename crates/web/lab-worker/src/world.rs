//! The state of all servers at a position in the trace.

use std::collections::{BTreeMap, BTreeSet};

use trace::{Applied, Kind, Line, Saved, ServerState, StateLine, Step, VoteEncoding, store_of};

use crate::{message::clamp_for_js, run::MessageRecord};

/// The most recently traced state of a server.
#[derive(Debug, Clone, Default)]
pub(crate) struct Server {
    /// Number of times the server has started.
    pub(crate) starts: u64,
    pub(crate) is_up: bool,
    /// The last known state. Its indexes are clamped by [`clamp_for_js`].
    pub(crate) state: ServerState,
    /// The store that this server voted for.
    pub(crate) voted_for: Option<u32>,
    /// The latest term in which this server ran for election, or `None` if it has not done so since
    /// its last start.
    campaign: Option<u64>,
    /// The leader that this server follows, and that leader's term.
    follows: Option<(u32, u64)>,
    /// The responses to this server's vote requests: the voter, and whether it granted the vote.
    pub(crate) votes: Vec<(u32, bool)>,
    /// The last persisted index, or `None` if the trace does not report it.
    pub(crate) saved: Option<u64>,
}

impl Server {
    /// Whether the server is campaigning. This is inferred, since the trace reports only
    /// leadership.
    pub(crate) fn is_candidate(&self) -> bool {
        let is_leaderless = !self.state.is_leader() && self.leader().is_none();
        is_leaderless && self.campaign == Some(self.state.term)
    }

    /// The leader of the server's current term, if known.
    pub(crate) fn leader(&self) -> Option<u32> {
        self.follows.filter(|(_, term)| *term == self.state.term).map(|(leader, _)| leader)
    }

    /// The first index in the server's log. Earlier entries are covered by its snapshot.
    pub(crate) fn first_index(&self) -> u64 {
        self.state
            .log
            .terms
            .first()
            .map(|(index, _)| *index)
            .unwrap_or(self.state.log.last + 1)
            .max(1)
    }

    fn start(&mut self) {
        self.state.clear_volatile_state();
        self.starts += 1;
        self.is_up = true;
        self.campaign = None;
        self.follows = None;
        self.votes.clear();
    }

    fn apply_state(&mut self, line: &StateLine<'_>, encoding: VoteEncoding) {
        let known = &self.state;
        let vote = line.vote.and_then(|vote| encoding.decode_vote(vote)).map(store_of);
        let is_new = line.term != known.term || vote != self.voted_for;
        let has_grown = line.last > Some(known.log.last) || line.commit > known.commit.or(Some(0));
        if is_new && vote == Some(store_of(line.server)) {
            self.record_campaign(line.term);
        } else if !is_new && !known.is_leader() && line.leads == Some(false) && has_grown {
            // The log or commit index advanced, so there is a leader and the campaign is over.
            self.campaign = None;
        }
        self.voted_for = vote;
        self.state.update(clamp_indexes(line.state.clone()));
    }

    fn advance_applied_index(&mut self, index: Option<u64>) {
        self.state.applied = self.state.applied.max(index.map(clamp_for_js));
    }

    fn record_campaign(&mut self, term: u64) {
        if self.campaign != Some(term) {
            self.campaign = Some(term);
            self.votes.clear();
        }
    }
}

/// Applies [`clamp_for_js`] to every index.
fn clamp_indexes(mut state: ServerState) -> ServerState {
    let indexes = [&mut state.commit, &mut state.applied, &mut state.last]
        .into_iter()
        .flatten()
        .chain([&mut state.log.last])
        .chain(state.log.terms.iter_mut().map(|(index, _)| index));
    for index in indexes {
        *index = clamp_for_js(*index);
    }
    state
}

/// The start key and the exclusive end key, hex-encoded.
type Keys = (String, String);
/// A region's configuration version and key range version.
type Epoch = (u64, u64);

/// A Raft group: the servers of a 6.824 lab, or one TinyKV region.
#[derive(Debug, Clone, Default)]
pub(crate) struct Group {
    /// The servers, indexed by store ID. Unused IDs hold a server that never started.
    pub(crate) servers: Vec<Server>,
    /// The key range, if the group is a region.
    pub(crate) keys: Keys,
    pub(crate) epoch: Epoch,
}

/// The state of the whole cluster: servers, blocked links and in-flight messages.
#[derive(Debug, Clone, Default)]
pub(crate) struct World {
    pub(crate) groups: BTreeMap<u32, Group>,
    /// Blocked links as `(from, to)`.
    pub(crate) blocked: BTreeSet<(u32, u32)>,
    /// In-flight messages, as indexes into the run's message list.
    pub(crate) in_flight: BTreeSet<usize>,
}

impl World {
    /// Returns `(is_up, is_leader, is_candidate, term)` for each server, as shown on the timeline.
    pub(crate) fn server_statuses(&self) -> impl Iterator<Item = (bool, bool, bool, u64)> {
        self.groups.values().flat_map(|group| &group.servers).map(|server| {
            (server.is_up, server.state.is_leader(), server.is_candidate(), server.state.term)
        })
    }

    /// The peer of `group` on `store`. It may never have started.
    pub(crate) fn server(&self, group: u32, store: u32) -> Option<&Server> {
        self.groups.get(&group)?.servers.get(store as usize)
    }

    /// The peers on `store` that have started, with their groups.
    pub(crate) fn peers_on(&self, store: u32) -> impl Iterator<Item = (u32, &Server)> {
        self.groups
            .keys()
            .filter_map(move |group| Some((*group, self.server(*group, store)?)))
            .filter(|(_, server)| server.starts > 0)
    }

    pub(crate) fn runs_peer_on(&self, store: u32) -> bool {
        self.peers_on(store).any(|(_, peer)| peer.is_up)
    }

    fn server_mut(&mut self, group: u32, id: u32) -> &mut Server {
        let store = store_of(id) as usize;
        let servers = &mut self.groups.entry(group).or_default().servers;
        if servers.len() <= store {
            servers.resize_with(store + 1, Server::default);
        }
        &mut servers[store]
    }

    /// Whether [`World::apply_event`] or [`World::apply_rpc_step`] may need this line. Most lines
    /// only report the delivery progress of a message.
    pub(crate) fn affects_state(line: &Line<'_>) -> bool {
        match line {
            Line::Request(request) => Kind::from_method(request.call) == Kind::Vote,
            Line::Progress { step, .. } => matches!(step, Step::Responded | Step::Returned(_)),
            _ => true,
        }
    }

    /// Applies a trace line.
    pub(crate) fn apply_event(&mut self, group: u32, line: &Line<'_>, encoding: VoteEncoding) {
        match line {
            Line::State(state) => {
                let server = self.server_mut(group, state.server);
                server.apply_state(state, encoding);
                // Drop the dummy entry that marks the end of the snapshot in a TinyKV peer's log.
                server.state.log.terms.retain(|(_, term)| group == 0 || *term > 0);
            }
            Line::Start { server, .. } => self.server_mut(group, *server).start(),
            Line::Crash { server, .. } => self.server_mut(group, *server).is_up = false,
            Line::Link { from, to, is_up, .. } => {
                if *is_up || from == to {
                    self.blocked.remove(&(*from, *to));
                } else {
                    self.blocked.insert((*from, *to));
                }
            }
            Line::Saved { server, disk, .. } => {
                self.server_mut(group, *server).saved = disk.last.map(|(index, _)| index);
            }
            Line::Applied { server, message: Applied::Command { index, .. }, .. } => {
                self.server_mut(group, *server).advance_applied_index(Some(*index));
            }
            Line::Request(request) if Kind::from_method(request.call) == Kind::Vote => {
                if let Some(term) = request.fields.term() {
                    self.server_mut(group, request.from).record_campaign(term);
                }
            }
            Line::Store(line) | Line::PeerCreated(line) => {
                self.apply_store_state(group, line.server, &line.saved);
            }
            _ => {}
        }
    }

    /// Applies region state that a TinyKV store has persisted, or has created in a split.
    fn apply_store_state(&mut self, group: u32, id: u32, saved: &Saved<'_>) {
        match *saved {
            Saved::Region { is_removed: true, .. } => {
                *self.server_mut(group, id) = Server::default();
            }
            Saved::Region { version, conf, keys: (from, to), .. } => {
                let region = self.groups.entry(group).or_default();
                let (known_conf, known_version) = region.epoch;
                if (version, conf) >= (known_version, known_conf) {
                    region.epoch = (conf, version);
                    region.keys = (from.to_owned(), to.to_owned());
                }
            }
            Saved::Applied { index, .. } => self.server_mut(group, id).advance_applied_index(index),
        }
    }

    /// Updates a server's known leader or received votes after one step of an RPC. `record` is the
    /// message that is sent or delivered in this step.
    pub(crate) fn apply_rpc_step(&mut self, group: u32, record: &MessageRecord, step: &Step<'_>) {
        let (kind, term) = record.request_info;
        match step {
            // A server that accepts entries from a leader is its follower.
            Step::Responded if kind != Kind::Vote && record.is_response => {
                let server = self.server_mut(group, record.from);
                if let Some(term) = term.filter(|term| *term == server.state.term)
                    && !server.state.is_leader()
                {
                    server.follows = Some((store_of(record.to), term));
                }
            }
            Step::Returned(reply) if kind == Kind::Vote => {
                let server = self.server_mut(group, record.to);
                let from = store_of(record.from);
                if let Some(granted) = reply.is_success(kind)
                    && term == server.campaign
                    && !server.votes.iter().any(|(voter, _)| *voter == from)
                {
                    server.votes.push((from, granted));
                }
            }
            _ => {}
        }
    }
}
