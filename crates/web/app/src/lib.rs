//! The playground's web UI. It displays the cluster and sends user actions to it, but holds no
//! state that the cluster depends on.
//!
//! * [`view`]: components that render the state as HTML.
//! * [`animation`]: animates messages and timers between two frames from the cluster.
//! * [`platform`]: wrappers around browser APIs for workers, files, storage and focus.
//!
//! Browser-independent code (state, commands and UI text) is in the `app_logic` crate.

#![allow(clippy::match_bool, clippy::disallowed_names, reason = "the page is about to be rebuilt")]

pub mod animation;
pub mod platform;
pub mod view;

use app_logic::{commands, flow, i18n, motion, state, update};
