//! Lookup of injected bugs by name.

use std::fmt;

use crate::rules::Rules;

/// Maps the name of an injected bug to its rules. `R` is the rule table of a store or of the
/// scheduler. The default registry is empty, so every store keeps the correct rules.
pub struct RuleRegistry<R: 'static = Rules>(fn(&str) -> Option<&'static R>);

impl<R> RuleRegistry<R> {
    /// Creates a registry from a function that returns the rules for a name, or `None`.
    #[must_use]
    pub const fn new(find: fn(&str) -> Option<&'static R>) -> Self {
        Self(find)
    }

    /// Returns `true` if rules are registered under `name`.
    #[must_use]
    pub fn contains(&self, name: &str) -> bool {
        self.find(name).is_some()
    }

    /// Returns the rules registered under `name`, if any.
    #[must_use]
    pub fn find(&self, name: &str) -> Option<&'static R> {
        (self.0)(name)
    }
}

impl<R> Clone for RuleRegistry<R> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<R> Copy for RuleRegistry<R> {}

impl<R> Default for RuleRegistry<R> {
    fn default() -> Self {
        Self(|_| None)
    }
}

impl<R> fmt::Debug for RuleRegistry<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RuleRegistry")
    }
}
