//! What the page knows and does about the stores of a TinyKV: its client, and their databases.

use lab::{DiskHistory, StoreHistory};
use protocol::watched::FromOwnRaft;
use types::{
    action::Action,
    id::StoreId,
    store::{ColumnFamily, Command},
};

use crate::update::Effect;

/// A scan reads at most so many keys.
const SCAN_LIMIT: u32 = 100;

/// What the trace of a run tells about its stores. It is empty for the servers of a lab.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Stores {
    /// Their starts and stops, and the user's operations.
    pub history: StoreHistory,
    /// Their rows.
    pub disks: DiskHistory,
}

/// What the user has typed and chosen beside the stage.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StoreForm {
    /// The key, or where a scan begins.
    pub key: String,
    /// The value of a put.
    pub value: String,
    /// The only store to ask; absent for the leader.
    pub via: Option<u32>,
    /// The store whose rows the user has scrolled last, and how far in pixels.
    pub scroll: (u32, u32),
}

/// A command of the client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verb {
    /// Writes the value.
    Put,
    /// Reads the key.
    Get,
    /// Removes the key.
    Delete,
    /// Reads from the key on.
    Scan,
}

/// Something that the user does with the stores.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StoreMsg {
    /// Types the key.
    Key(String),
    /// Types the value.
    Value(String),
    /// Chooses whom to ask.
    Via(Option<u32>),
    /// Sends a command.
    Submit(Verb),
    /// Scrolls the rows of a store to so many pixels.
    Scroll(u32, u32),
}

impl StoreForm {
    /// Handles what the user does, and returns what must be done.
    pub fn update(&mut self, msg: StoreMsg) -> Option<Effect> {
        match msg {
            StoreMsg::Key(text) => self.key = text,
            StoreMsg::Value(text) => self.value = text,
            StoreMsg::Via(store) => self.via = store,
            StoreMsg::Scroll(store, pixels) => self.scroll = (store, pixels),
            StoreMsg::Submit(verb) => {
                let via = self.via.map(|store| StoreId::new(store.into()));
                let command = self.command(verb);
                let action = Action::Submit { command, via };
                return Some(Effect::Stage(FromOwnRaft::Act(action)));
            }
        }
        None
    }

    fn command(&self, verb: Verb) -> Command {
        let (cf, key) = (ColumnFamily::Default, self.key.clone().into());
        match verb {
            Verb::Put => {
                let value = self.value.clone().into();
                Command::Put { cf, key, value }
            }
            Verb::Get => Command::Get { cf, key },
            Verb::Delete => Command::Delete { cf, key },
            Verb::Scan => Command::Scan {
                cf,
                start: key,
                end: Vec::new().into(),
                limit: SCAN_LIMIT,
            },
        }
    }
}
