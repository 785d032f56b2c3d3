//! The lines that can tell a chapter, from the plainest to the most contrived.

use frames::{Frame, StoreFrame, action::Action};
use types::{id::StoreId, time::US_PER_MS};

use super::{
    picture::{logs, replicas},
    story::Chapter,
};
use crate::condition::is_leading;

/// How long a stage at rest must hold. Heartbeats and acknowledgments arrive meanwhile, so that the
/// next action does not race with them.
pub(super) const REST_MS: u64 = 300;

pub(super) fn is_at_rest(chapter: &Chapter) -> bool {
    chapter.end.now.since(chapter.settled) >= REST_MS * US_PER_MS
}

pub(super) fn as_performed(chapter: &Chapter) -> Vec<String> {
    chapter.actions.iter().map(|(_, line)| line.clone()).collect()
}

/// The ways to perform the chapter's actions.
pub(super) fn to_act(chapter: &Chapter) -> Vec<Vec<String>> {
    let mut ways = vec![as_performed(chapter)];
    // The client trusts a deposed leader for an election timeout, which a script makes very long.
    if let [(Action::Submit { via: None, .. }, line)] = &chapter.actions[..]
        && let Some(store) = chapter.end.operations.last().and_then(|latest| latest.asked)
    {
        ways.push(vec![format!("{line} via {store}")]);
    }
    ways
}

/// The ways that end at the chapter's stage, whose condition is `wait`.
pub(super) fn to_stage(chapter: &Chapter, wait: &str) -> Vec<Vec<String>> {
    let mut ways = vec![vec![format!("for {REST_MS} ms: {wait}")], vec![wait.to_owned()]];
    if !is_at_rest(chapter) {
        ways.extend(holding_back_messages(&chapter.end, wait));
        // Messages that change nothing in the picture may still matter to the next action.
        let still_ms = chapter.end.now.since(chapter.settled) / US_PER_MS;
        if still_ms > 0 {
            ways.push(vec![format!("for {still_ms} ms: {wait}")]);
        }
    }
    ways
}

/// The ways that lead to the next action without a stage.
pub(super) fn past_stage(chapter: &Chapter) -> Vec<Vec<String>> {
    let pause_ms = chapter.end.now.since(chapter.start).div_ceil(US_PER_MS);
    let run = |ms| vec![format!("run {ms} ms")];
    let mut ways = vec![run(REST_MS)];
    ways.extend(leader(&chapter.end).map(|leader| vec![logs(&[leader]).join(" and ")]));
    ways.extend([run(pause_ms), Vec::new()]);
    ways
}

/// In the middle of replication, the followers that are behind are so by chance. These ways keep
/// messages from them, as Figure 8 does, until the others have got as far as in `seen`.
fn holding_back_messages(seen: &Frame, wait: &str) -> Vec<Vec<String>> {
    let Some(leader) = leader(seen) else {
        return Vec::new();
    };
    let followers = || replicas(seen).filter(|store| store.id != leader.id);
    let is_behind = |store: &&StoreFrame| store.last != leader.last || store.commit < leader.commit;
    let mut held: Vec<_> = followers().filter(is_behind).collect();
    let link = |from: StoreId, to: StoreId| format!("{from} -> {to}");
    let outgoing: Vec<_> = held.iter().map(|store| link(leader.id, store.id)).collect();
    // Acknowledgments would take the leader further.
    let incoming = followers().map(|store| link(store.id, leader.id));
    let both: Vec<_> = outgoing.iter().cloned().chain(incoming).collect();
    held.push(leader);
    let ready = logs(&held).join(" and ");
    let way = |links: Vec<String>| {
        let links = links.join(", ");
        vec![ready.clone(), format!("clog {links}"), wait.to_owned(), format!("unclog {links}")]
    };
    [outgoing, both].into_iter().filter(|links| !links.is_empty()).map(way).collect()
}

fn leader(frame: &Frame) -> Option<&StoreFrame> {
    frame.stores.iter().filter(|store| is_leading(store)).max_by_key(|store| store.term)
}
