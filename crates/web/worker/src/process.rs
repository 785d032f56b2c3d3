//! One process of a store or of the scheduler, from the content of its disk to its end. It runs in
//! a worker of its own, or in the conductor's worker if the cluster is simulated.

use cluster::{Node as _, Server, StoreRequest};
use mutants::RULE_REGISTRIES;
use raftstore::rows;
use types::{disk::DiskImage, io::Output};

use crate::wire::{FromStore, ToStore};

/// A process.
#[derive(Default)]
pub(crate) enum Process {
    /// The disk has not been loaded.
    #[default]
    Empty,
    /// The disk has been loaded, and the conductor has not booted the process yet.
    Loaded(DiskImage),
    /// It runs.
    Booted(Server),
    /// It has stopped, and handles nothing more.
    Over,
}

impl Process {
    /// Takes the content of the disk, and returns what to tell the conductor.
    pub(crate) fn load(&mut self, image: DiskImage, wants_image: bool) -> FromStore {
        match rows::last_cycle(&image) {
            Ok(cycle) => {
                let told = wants_image.then(|| image.clone());
                *self = Self::Loaded(image);
                FromStore::Loaded { cycle, image: told }
            }
            Err(stop) => {
                *self = Self::Over;
                FromStore::LoadFailed(stop)
            }
        }
    }

    /// Boots the process, or handles an event.
    ///
    /// # Panics
    ///
    /// If the conductor calls it before it is loaded, boots it twice, or calls it after its end.
    pub(crate) fn call(&mut self, request: StoreRequest) -> Output {
        let mut output = Output::default();
        let next = match (request, std::mem::replace(self, Self::Over)) {
            (StoreRequest::Boot { config, now, event }, Self::Loaded(image)) => {
                match Server::boot(&config, &RULE_REGISTRIES, &image, now, event, &mut output) {
                    Ok(server) => Self::Booted(server),
                    Err(stop) => {
                        output.clear();
                        output.stop = Some(stop);
                        Self::Over
                    }
                }
            }
            (StoreRequest::Handle(envelope), Self::Booted(mut server)) => {
                server.handle(&envelope, &mut output);
                Self::Booted(server)
            }
            _ => panic!("a store was called before it was loaded, twice, or at its end"),
        };
        *self = next;
        output
    }

    /// The answer to a question about the process; absent if `message` is none.
    pub(crate) fn answer(&self, message: &ToStore) -> Option<FromStore> {
        let server = match self {
            Self::Booted(server) => Some(server),
            Self::Empty | Self::Loaded(_) | Self::Over => None,
        };
        match *message {
            ToStore::View(question) => {
                let store = server.and_then(Server::store);
                let view = store.map(|store| Box::new(store.view()));
                Some(FromStore::View(question, view))
            }
            ToStore::Hash(question) => {
                Some(FromStore::Hash(question, server.map(Server::state_hash)))
            }
            _ => None,
        }
    }
}
