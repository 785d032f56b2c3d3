//! The page of the playground. It shows the cluster and sends actions to it. It holds no state that
//! the cluster needs.
//!
//! * [`view`]: components, functions from the state to HTML.
//! * [`animation`]: what moves on the stage between two frames.
//! * [`platform`]: the browser: workers, files, storage, focus.
//!
//! The crate `app_logic` has everything that needs no browser: state, commands and texts.

pub mod animation;
pub mod platform;
pub mod view;

use app_logic::{commands, i18n, motion, state, update};
