//! The sentence above the stage that says what is happening.

pub mod report;
pub mod text;
pub(crate) mod update;

pub use self::update::ReportMsg;
