//! The results of the invariant and linearizability checks, and the damage that the user asked for.

mod cause;
mod finding;
mod incidents;
mod panel;
mod status;
mod violation;
mod witness;

pub use self::{panel::ChecksPanel, status::CheckStatus};
