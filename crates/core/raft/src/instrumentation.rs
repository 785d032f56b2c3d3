//! Optional tracing and bug injection. A traced peer emits facts: records of a state change and its
//! cause, such as "became leader".
//!
//! The instrumentation is a type parameter of [`crate::RawNode`], like the hasher of a `HashMap`.
//!
//! - [`Uninstrumented`] (default): the correct rules are compiled in and no facts are emitted. This
//!   is the fastest option.
//! - [`Instrumented`]: the peer looks up each rule in a table and optionally emits facts. Tests use
//!   it to inject bugs, and stores use it for visualization.
//!
//! ```
//! use raft::{CORRECT, Config, Instrumented, RawNode, Restored, Rules};
//! use types::id::PeerId;
//! use types::raft::Role;
//!
//! // A bug: a candidate's vote for itself counts before it is on disk.
//! static BUGGY: Rules = Rules { is_own_vote_durable: |_, _| true, ..CORRECT };
//!
//! let config = Config::new(PeerId::new(1), vec![PeerId::new(1)]);
//! let mut correct = RawNode::new(config.clone(), Restored::default())?;
//! correct.campaign();
//! assert_eq!(correct.role(), Role::Candidate);
//!
//! let instrumentation = Instrumented { rules: &BUGGY, trace: true };
//! let mut buggy = RawNode::with_instrumentation(config, Restored::default(), instrumentation)?;
//! buggy.campaign();
//! assert_eq!(buggy.role(), Role::Leader);
//! assert!(buggy.ready().is_some_and(|ready| !ready.facts.is_empty()));
//! # Ok::<(), raft::ConfigError>(())
//! ```

use std::fmt::Debug;

use crate::Bug;
use crate::rules::{CORRECT, Rules};

/// Selects a peer's rules and whether it emits facts (trace events). Tracing never changes the
/// peer's behavior.
pub trait Instrumentation: Copy + Debug {
    /// The rules to use instead of [`CORRECT`]. Returning `None` lets the compiler inline the
    /// correct rules.
    fn custom_rules(self) -> Option<&'static Rules>;

    /// Whether the peer emits facts ([`crate::Ready::facts`]) and computes prefix hashes. Must not
    /// change during the peer's lifetime. A Ready that contains only facts still gets its own
    /// sequence number.
    fn is_tracing(self) -> bool;

    /// Whether the fail point `bug` is active. Never true in a correct peer.
    #[inline]
    fn injects(self, bug: Bug) -> bool {
        self.custom_rules().is_some_and(|rules| rules.bugs.contains(&bug))
    }
}

/// Uses the correct rules and emits no facts. Has no runtime overhead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Uninstrumented;

impl Instrumentation for Uninstrumented {
    #[inline]
    fn custom_rules(self) -> Option<&'static Rules> {
        None
    }

    #[inline]
    fn is_tracing(self) -> bool {
        false
    }
}

/// Selects rules and tracing at runtime.
#[derive(Debug, Clone, Copy)]
pub struct Instrumented {
    pub rules: &'static Rules,
    /// Whether the peer emits facts (trace events) and computes prefix hashes.
    pub trace: bool,
}

impl Instrumented {
    /// The correct rules, with tracing enabled.
    pub const TRACED: Self = Self { rules: &CORRECT, trace: true };
}

/// The correct rules, with tracing disabled.
impl Default for Instrumented {
    fn default() -> Self {
        Self { rules: &CORRECT, trace: false }
    }
}

impl Instrumentation for Instrumented {
    #[inline]
    fn custom_rules(self) -> Option<&'static Rules> {
        (!std::ptr::eq(self.rules, &CORRECT)).then_some(self.rules)
    }

    #[inline]
    fn is_tracing(self) -> bool {
        self.trace
    }
}
