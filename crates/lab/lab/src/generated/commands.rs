//! Translates the steps of a plan into the kit's commands, which are lines of text. Server IDs are
//! those of the course's tests.

use frames::action::Action;
use types::{
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    store::Command,
    time::US_PER_MS,
};

use super::{
    Plan,
    plan::{DROPPED_KIND, LOST_SERVER, SNAPSHOT_INTERVAL},
};

/// Returns the commands for a step of `plan`, or `None` if the kit has none for it.
pub(super) fn encode(action: &Action, plan: &Plan) -> Option<String> {
    match action {
        Action::Crash { store } => Some(format!("crash {}", store.get())),
        Action::Start { store } => Some(format!("restart {}", store.get())),
        Action::Heal => Some(set_links(plan, |_, _| false)),
        Action::Block { links } => Some(set_links(plan, |from, to| links.contains(&(from, to)))),
        Action::Partition { groups } => {
            let side = |server| groups.iter().position(|group| group.contains(&server));
            Some(set_links(plan, |from, to| side(from) != side(to)))
        }
        Action::Set { name, value } => setting(name, *value),
        Action::Submit { command, via } if plan.part.is_tinykv() => client_request(command, *via),
        Action::Submit { command: Command::Put { key, .. }, via } => {
            // -1 stands for the latest leader. If there is none, the command waits for one.
            let server = via.map_or("-1".to_owned(), |server| server.get().to_string());
            Some(format!("command {server} {}", key.escape_ascii()))
        }
        Action::Admin { store, request } => Some(on_region("compact", request.region, *store)),
        Action::Operator { request } => scheduler_request(request),
        _ => None,
    }
}

/// Cuts or restores each directed link.
fn set_links(plan: &Plan, is_cut: impl Fn(StoreId, StoreId) -> bool) -> String {
    let mut lines = String::new();
    for from in plan.server_ids() {
        for to in plan.server_ids() {
            let verb = if is_cut(from, to) { "cut" } else { "heal" };
            lines += &format!("{verb} {} {}\n", from.get(), to.get());
        }
    }
    lines
}

fn setting(name: &str, value: u64) -> Option<String> {
    Some(match name {
        "latency_ms_max" => format!("delay {}", value.saturating_mul(US_PER_MS)),
        "loss_permille" => format!("unreliable {}", u8::from(value > 0)),
        "duplicate_permille" => format!("lose-replies {value}"),
        "reorder_permille" => format!("late-replies {value}"),
        SNAPSHOT_INTERVAL => format!("snapshots {value}"),
        DROPPED_KIND => format!("drop-kind {value}"),
        LOST_SERVER => format!("crash {value}"),
        _ => return None,
    })
}

fn client_request(command: &Command, via: Option<StoreId>) -> Option<String> {
    match command {
        Command::Put { key, value, .. } => Some(on_key("put", via, key, value)),
        Command::Get { key, .. } => Some(on_key("get", via, key, b"")),
        Command::Delete { key, .. } => Some(on_key("delete", via, key, b"")),
        _ => None,
    }
}

fn scheduler_request(request: &OperatorRequest) -> Option<String> {
    Some(match request {
        OperatorRequest::AddPeer { region, store } => on_region("add", *region, *store),
        OperatorRequest::RemovePeer { region, store } => on_region("remove", *region, *store),
        OperatorRequest::TransferLeader { region, to } => on_region("transfer", *region, *to),
        OperatorRequest::Split { key: Some(key), .. } => on_key("split", None, key, b""),
        _ => return None,
    })
}

/// A TinyKV operation is `VERB REGION STORE KEY VALUE`. Store 0 stands for the key's leader.
fn on_key(verb: &str, via: Option<StoreId>, key: &[u8], value: &[u8]) -> String {
    let store = via.map_or(0, StoreId::get);
    format!("operation {verb} 0 {store} {} {}", key.escape_ascii(), value.escape_ascii())
}

/// Like [`on_key`], with an empty key and value.
fn on_region(verb: &str, region: RegionId, store: StoreId) -> String {
    format!("operation {verb} {} {}  ", region.get(), store.get())
}
