//! The stage in words, for those who cannot see it.

use i18n::{Key, key, message};

use super::{Scene, Shape, StoreScene};
use crate::text::{Message, format::join_stores};

impl Scene {
    /// One sentence for the leader, each side of a partition, and each store.
    #[must_use]
    pub fn describe(&self) -> Vec<Message> {
        let leader = match self.leader() {
            Some(leader) => about(key!("describe-leader"), leader),
            None => message!("describe-no-leader"),
        };
        let sides = self.groups.iter().map(|group| {
            message!(
                "describe-side",
                stores = join_stores(&group.stores, ", "),
                label = group.label()
            )
        });
        let stores = self.stores.iter().map(describe_store);
        std::iter::once(leader).chain(sides).chain(stores).collect()
    }
}

fn about(key: Key, store: &StoreScene) -> Message {
    message!(key, store = store.id.to_string(), term = store.term.get())
}

fn describe_store(store: &StoreScene) -> Message {
    let has_log = !matches!(store.shape, Shape::Down | Shape::Empty);
    message!(
        about(if has_log { key!("describe-replica") } else { key!("describe-store") }, store),
        role = Message::new(store.title_key()),
        last = store.last.get(),
        commit = store.commit.get()
    )
}

#[cfg(test)]
mod tests {
    use frames::ProcessStatus;
    use types::raft::LogIndex;

    use super::*;
    use crate::{commands::tests::open_page, fixtures::frame, text::english};

    #[test]
    fn description_names_the_leader_and_each_store() {
        let mut frame = frame(1_000);
        frame.stores[1].last.index = LogIndex::new(7);
        frame.stores[4].status = ProcessStatus::Crashed;
        let sentences = Scene::new(&open_page(frame)).describe();
        let lines: Vec<_> = sentences.iter().map(|line| english().translate(line)).collect();
        assert_eq!(lines[0], "S1 is the leader of term 6.");
        assert_eq!(lines[2], "S2: Follower, term 6, last index 7, commit index 6.");
        assert!(lines[5].starts_with("S5: ") && !lines[5].contains("term"), "{}", lines[5]);
    }
}
