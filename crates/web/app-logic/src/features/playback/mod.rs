//! Controls virtual time, and shows past moments and recordings.

pub mod commands;
pub(crate) mod past;
pub(crate) mod time;
pub mod until;

pub use self::past::{PastMsg, Picture};
pub use self::time::TimeMsg;
