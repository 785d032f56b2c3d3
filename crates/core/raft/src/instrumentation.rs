//! Whether a peer reports facts, and whether its rules can be replaced. A fact records a change and
//! its reason, for example "became leader".
//!
//! This is a type parameter of [`crate::RawNode`], like the hasher of a map.
//!
//! - [`Uninstrumented`], the default: the correct rules are compiled in, and there are no facts.
//!   This is the fastest choice.
//! - [`Instrumented`]: the peer looks up each rule in a table, and reports facts if asked to. Tests
//!   use it to inject bugs, and stores use it to show what happens.
//!
//! ```
//! use raft::{CORRECT, Config, Instrumented, RawNode, Restored, Rules};
//! use types::id::PeerId;
//! use types::raft::Role;
//!
//! // A bug: a candidate's vote for itself counts before it is on disk (breaks invariant R12).
//! static HASTY: Rules = Rules { own_vote_counts: |_, _| true, ..CORRECT };
//!
//! let config = Config::new(PeerId::new(1), vec![PeerId::new(1)]);
//! let mut sound = RawNode::new(config.clone(), Restored::default())?;
//! sound.campaign();
//! assert_eq!(sound.role(), Role::Candidate);
//!
//! let instrumentation = Instrumented { rules: &HASTY, trace: true };
//! let mut hasty = RawNode::with_instrumentation(config, Restored::default(), instrumentation)?;
//! hasty.campaign();
//! assert_eq!(hasty.role(), Role::Leader);
//! assert!(hasty.ready().is_some_and(|ready| !ready.facts.is_empty()));
//! # Ok::<(), raft::ConfigError>(())
//! ```

use std::fmt::Debug;

use crate::rules::{CORRECT, Rules};

/// Whether a peer reports facts, and which rules it uses. Facts never influence a decision.
pub trait Instrumentation: Copy + Debug {
    /// The rules to use instead of [`CORRECT`]. With `None`, the compiler can inline the correct
    /// rules.
    fn replaced(self) -> Option<&'static Rules>;

    /// Whether the peer reports facts ([`crate::Ready::facts`]) and computes prefix hashes. Must
    /// not change during a peer's life. A Ready with nothing but facts also has a number.
    fn traces(self) -> bool;
}

/// The correct rules and no facts. This costs nothing at run time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Uninstrumented;

impl Instrumentation for Uninstrumented {
    #[inline]
    fn replaced(self) -> Option<&'static Rules> {
        None
    }

    #[inline]
    fn traces(self) -> bool {
        false
    }
}

/// Rules and facts are chosen at run time.
#[derive(Debug, Clone, Copy)]
pub struct Instrumented {
    pub rules: &'static Rules,
    /// Whether the peer reports facts and computes prefix hashes.
    pub trace: bool,
}

impl Instrumented {
    /// The correct rules, with facts.
    pub const TRACED: Self = Self {
        rules: &CORRECT,
        trace: true,
    };
}

/// The correct rules, without facts.
impl Default for Instrumented {
    fn default() -> Self {
        Self {
            rules: &CORRECT,
            trace: false,
        }
    }
}

impl Instrumentation for Instrumented {
    #[inline]
    fn replaced(self) -> Option<&'static Rules> {
        (!std::ptr::eq(self.rules, &CORRECT)).then_some(self.rules)
    }

    #[inline]
    fn traces(self) -> bool {
        self.trace
    }
}
