//! The list of a store's replicas.

use i18n::{Key, message};
use types::{
    id::RegionId,
    raft::{LogIndex, Role, Term},
};

use super::{details::describe_range, selected_store, selected_view};
use crate::{
    Page,
    cluster::is_alive,
    text::{Arg, Message, variants},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionTable {
    pub counts: Message,
    pub replicas: Vec<Replica>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replica {
    pub region: RegionId,
    pub range: Arg,
    /// The locale key of the role, or of the process state while the store is down.
    pub role: Key,
    pub term: Term,
    pub applied: LogIndex,
}

impl RegionTable {
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let store = selected_store(page)?;
        let peers = &selected_view(page)?.peers;
        let is_alive = is_alive(&store.status);
        let led = peers.iter().filter(|peer| is_alive && peer.role == Role::Leader).count();
        let replicas = peers.iter().map(|peer| Replica {
            region: peer.region.id,
            range: describe_range(&peer.region),
            role: if is_alive {
                variants::role_key(peer.role)
            } else {
                variants::process_state_key(&store.status)
            },
            term: peer.hard_state.term,
            applied: peer.applied,
        });
        Some(Self {
            counts: message!(
                "regions-led",
                regions = peers.len().to_string(),
                leads = led.to_string()
            ),
            replicas: replicas.collect(),
        })
    }
}
