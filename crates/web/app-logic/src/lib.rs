//! The logic of the page. It needs no browser, so its tests run natively.
//!
//! [`Model::update`] applies an [`Event`] and returns the [`Effect`]s that the page performs.
//!
//! * [`session`]: the connection to the conductor, and the run that is displayed.
//! * [`cluster`]: queries on the displayed frame, such as its leader or its voters.
//! * [`features`]: the state, messages and queries of each part of the page.
//! * [`commands`]: the registry of everything that the user can do.
//! * [`text`]: localized text that several features share.
//!
//! Store internals are out of scope. The page depends only on `types`, `protocol`, `symptoms`
//! and `lab-protocol`.

pub mod cluster;
pub mod commands;
pub mod features;
#[cfg(test)]
mod fixtures;
pub mod model;
pub mod session;
pub mod text;

pub use self::model::{Model, effect::Effect, event::Event, msg::Msg, overlay::Overlay};
