//! The logic of the page. It needs no browser, so its tests run natively.
//!
//! [`Model::update`] applies an [`Event`] and returns the [`Effect`]s that the page performs.
//! Imports point down this list:
//!
//! * [`model`]: owns everything, routes messages and carries out requests.
//! * [`features`] and their [`commands`]: the state, messages, update function and view data of
//!   each part of the page.
//! * [`run`]: the displayed run, the position in it, and the player.
//! * [`cluster`]: queries on a frame, such as its leader or its voters.
//! * [`text`]: localized text that several features share.

pub mod cluster;
pub mod commands;
pub mod features;
#[cfg(test)]
mod fixtures;
pub mod model;
pub mod run;
#[cfg(test)]
mod testing;
pub mod text;

pub use self::{
    features::{Page, msg::Msg, overlay::Overlay},
    model::{Model, Preferences, event::Event},
    run::effect::Effect,
};
