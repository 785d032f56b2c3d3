//! The state of all servers after a part of the trace.

use trace::{Applied, Kind, Line, Log, Saved, State, Step, StoreLine, VoteEncoding, store_of};
use types::sorted::{SortedMap, SortedSet};

use crate::{message::safe, run::MessageWay};

/// The state of a server, as its newest line told it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Server {
    /// Counts its starts, from 1. Zero before the first one.
    pub(crate) starts: u64,
    pub(crate) is_up: bool,
    pub(crate) term: u64,
    pub(crate) vote: Option<u32>,
    pub(crate) leads: bool,
    /// The term in which it asked for votes last, in this life.
    campaign: Option<u64>,
    /// The leader that it follows, and that leader's term.
    follows: Option<(u32, u64)>,
    /// The answers to its campaign: who, and whether it got the vote.
    pub(crate) votes: Vec<(u32, bool)>,
    pub(crate) commit: u64,
    pub(crate) applied: u64,
    pub(crate) log: Log,
    /// The last entry that it has saved; absent if the trace does not tell it.
    pub(crate) saved: Option<u64>,
}

impl Server {
    /// Whether it asks for votes. The trace tells only whether a server leads.
    pub(crate) fn is_candidate(&self) -> bool {
        let has_leader = self.follows.is_some_and(|(_, term)| term == self.term);
        !self.leads && !has_leader && self.campaign == Some(self.term)
    }

    /// The leader that it knows in its term.
    pub(crate) fn leader(&self) -> Option<u32> {
        let known = self.follows.filter(|(_, term)| *term == self.term);
        known.map(|(leader, _)| leader)
    }

    /// The first index in its log. Those before it are in its snapshot.
    pub(crate) fn first(&self) -> u64 {
        let first = self.log.terms.first().map(|(index, _)| *index);
        first.unwrap_or(self.log.last + 1).max(1)
    }

    fn start(&mut self) {
        *self = Self {
            starts: self.starts + 1,
            is_up: true,
            term: self.term,
            vote: self.vote,
            log: std::mem::take(&mut self.log),
            saved: self.saved,
            ..Self::default()
        };
    }

    fn take(&mut self, id: u32, state: &State<'_>, encoding: VoteEncoding) {
        let vote = state.vote.and_then(|vote| encoding.server(vote));
        let (id, vote) = (store_of(id), vote.map(store_of));
        let is_new = state.term != self.term || vote != self.vote;
        if is_new && vote == Some(id) {
            self.campaign(state.term);
        } else if !is_new && !self.leads && state.leads == Some(false) && self.has_grown(state) {
            // Only a leader gives entries. A log has no messages that would tell it.
            self.campaign = None;
        }
        (self.term, self.vote) = (state.term, vote);
        self.leads = state.leads == Some(true);
        self.commit = state.commit.map_or(self.commit, safe);
        self.applied = state.applied.map_or(self.applied, safe);
        if let Some(log) = &state.log {
            let terms = log.terms.iter().map(|(index, term)| (safe(*index), *term));
            (self.log.terms, self.log.last) = (terms.collect(), safe(log.last));
        }
    }

    fn has_grown(&self, state: &State<'_>) -> bool {
        state.last() > Some(self.log.last) || state.commit > Some(self.commit)
    }

    fn campaign(&mut self, term: u64) {
        if self.campaign != Some(term) {
            self.campaign = Some(term);
            self.votes.clear();
        }
    }
}

/// The first key and the one after the last, as hexadecimal digits.
type Keys = (String, String);
/// The versions of a region's members and of its keys.
type Epoch = (u64, u64);

/// A Raft group: the servers of a lab, or a region of a TinyKV.
#[derive(Debug, Clone, Default)]
pub(crate) struct Group {
    /// By the numbers of their stores. Some never start.
    pub(crate) servers: Vec<Server>,
    /// Its range, if it is a region.
    pub(crate) keys: Keys,
    pub(crate) epoch: Epoch,
}

/// All servers, links and messages in flight.
#[derive(Debug, Clone, Default)]
pub(crate) struct World {
    pub(crate) groups: SortedMap<u32, Group>,
    /// The keys that a region gave away last, and its new epoch. The region that gets them does not
    /// always tell it.
    split: Option<(Keys, Epoch)>,
    /// Links that let nothing through: who sends, and who receives.
    pub(crate) blocked: SortedSet<(u32, u32)>,
    /// The messages in flight, as places in the list of the run.
    pub(crate) flying: SortedSet<usize>,
}

impl World {
    /// What the timeline shows of each server: whether it runs, leads or asks for votes, and its
    /// term.
    pub(crate) fn roles(&self) -> impl Iterator<Item = (bool, bool, bool, u64)> {
        let role = |one: &Server| (one.is_up, one.leads, one.is_candidate(), one.term);
        let servers = self.groups.values().flat_map(|group| &group.servers);
        servers.map(role)
    }

    fn server(&mut self, group: u32, id: u32) -> &mut Server {
        let store = store_of(id) as usize;
        let servers = &mut self.groups.entry(group).or_default().servers;
        if servers.len() <= store {
            servers.resize_with(store + 1, Server::default);
        }
        &mut servers[store]
    }

    /// Whether [`World::take`] or [`World::progress`] may need a line. Most lines only move a
    /// message.
    pub(crate) fn heeds(line: &Line<'_>) -> bool {
        match line {
            Line::Request(request) => Kind::of(request.call) == Kind::Vote,
            Line::Progress { step, .. } => matches!(step, Step::Answered | Step::Back(_)),
            _ => true,
        }
    }

    /// Carries out a line.
    pub(crate) fn take(&mut self, group: u32, line: &Line<'_>, encoding: VoteEncoding) {
        match line {
            Line::State(state) => {
                let server = self.server(group, state.server);
                server.take(state.server, state, encoding);
                // The log of a peer begins with the end of its snapshot, which is no entry.
                server.log.terms.retain(|(_, term)| group == 0 || *term > 0);
            }
            Line::Start { server, .. } => {
                self.server(group, *server).start();
                let region = self.groups.entry(group).or_default();
                if let Some((keys, epoch)) = self.split.as_ref().filter(|_| region.epoch == (0, 0))
                {
                    (region.keys, region.epoch) = (keys.clone(), *epoch);
                }
            }
            Line::Crash { server, .. } => self.server(group, *server).is_up = false,
            Line::Link {
                from, to, is_up, ..
            } => {
                if *is_up || from == to {
                    self.blocked.remove(&(*from, *to));
                } else {
                    self.blocked.insert((*from, *to));
                }
            }
            Line::Saved { server, disk, .. } => {
                self.server(group, *server).saved = disk.last.map(|(index, _)| index);
            }
            Line::Applied {
                server,
                message: Applied::Command { index, .. },
                ..
            } => {
                let server = self.server(group, *server);
                server.applied = server.applied.max(safe(*index));
            }
            Line::Request(request) if Kind::of(request.call) == Kind::Vote => {
                if let Some(term) = request.fields.term() {
                    self.server(group, request.from).campaign(term);
                }
            }
            Line::Store(StoreLine { server, saved, .. }) => self.saves(group, *server, saved),
            _ => {}
        }
    }

    /// A store of a TinyKV saves something about a region.
    fn saves(&mut self, group: u32, id: u32, saved: &Saved<'_>) {
        match *saved {
            Saved::Region {
                is_removed: true, ..
            } => *self.server(group, id) = Server::default(),
            Saved::Region {
                version,
                conf,
                keys: (from, to),
                ..
            } => {
                let region = self.groups.entry(group).or_default();
                if (version, conf) >= (region.epoch.1, region.epoch.0) {
                    if region.epoch.1 > 0 && region.keys.1 != to {
                        let given = (to.to_owned(), std::mem::take(&mut region.keys.1));
                        self.split = Some((given, (conf, version)));
                    }
                    region.epoch = (conf, version);
                    region.keys = (from.to_owned(), to.to_owned());
                }
            }
            Saved::Applied { index, .. } => {
                let server = self.server(group, id);
                server.applied = server.applied.max(index.map_or(0, safe));
            }
        }
    }

    /// A request has come this far. `way` is the message that arrives or leaves then.
    pub(crate) fn progress(&mut self, group: u32, way: &MessageWay, step: &Step<'_>) {
        let (kind, term) = way.asks;
        match step {
            // Whoever takes entries of a leader follows it.
            Step::Answered if kind != Kind::Vote && way.is_answer => {
                let server = self.server(group, way.from);
                if let Some(term) = term.filter(|term| *term == server.term)
                    && !server.leads
                {
                    server.follows = Some((store_of(way.to), term));
                }
            }
            Step::Back(reply) if kind == Kind::Vote => {
                let server = self.server(group, way.to);
                let from = store_of(way.from);
                if let Some(granted) = reply.says_yes(kind)
                    && term == server.campaign
                    && !server.votes.iter().any(|(one, _)| *one == from)
                {
                    server.votes.push((from, granted));
                }
            }
            _ => {}
        }
    }
}
