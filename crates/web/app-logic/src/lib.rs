//! The logic of the page. It needs no browser, so its tests run natively.
//!
//! * [`commands`]: the registry of everything that the user can do.
//! * [`state`]: all of the page's state, and what is derived from it. [`update`] changes it.
//! * [`motion`]: which messages move between two frames, and how far.
//! * [`flow`]: which traffic is too frequent to draw message by message.
//! * [`i18n`]: localized UI strings, loaded from locale files.
//!
//! Store internals are out of scope. The page depends only on `types`, `protocol`, `symptoms`
//! and `lab-protocol`.

#![allow(clippy::match_bool, clippy::disallowed_names, reason = "the page is about to be rebuilt")]

pub mod commands;
pub mod flow;
pub mod i18n;
pub mod motion;
pub mod state;
pub mod update;
