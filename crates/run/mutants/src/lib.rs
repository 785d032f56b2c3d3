//! The catalog of injected bugs: what each one breaks.
//!
//! Every decision of the Raft core, a store or the scheduler is a function pointer in a table
//! ([`raft::Rules`], [`raftstore::Rules`], [`scheduler::rules::Rules`]). An injected bug replaces
//! one of them, or activates a fail point ([`raft::Bug`], [`raftstore::Bug`]).
//!
//! The entry point is [`RULE_REGISTRIES`], in which hosts look up a bug by name. Names are stable,
//! because links and recordings contain them. See `docs/reference/injected-bugs.md` and
//! `mutants/PITFALLS.md`.

#![deny(clippy::float_arithmetic)]

use cluster::RuleRegistries;
use raft::Rules;
use raftstore::RuleRegistry;
use types::raft::Preset;

mod broken;
mod scheduling;
mod stores;

pub use broken::CATALOG;
pub use scheduling::SCHEDULER_BUGS;
pub use stores::STORES;

/// An injected bug in the Raft core.
#[derive(Debug, Clone, Copy)]
pub struct InjectedBug {
    pub name: &'static str,
    /// The preset under which the bug manifests.
    pub preset: Preset,
    /// The Raft rule table with the faulty rule substituted.
    pub rules: &'static Rules,
    /// The store rule table whose peers use the faulty rule.
    pub store: &'static raftstore::Rules,
}

/// An injected bug in a store, or a Raft bug that manifests only in a full store.
#[derive(Debug, Clone, Copy)]
pub struct StoreBug {
    pub name: &'static str,
    pub rules: &'static raftstore::Rules,
}

/// An injected bug in the scheduler.
#[derive(Debug, Clone, Copy)]
pub struct SchedulerBug {
    pub name: &'static str,
    pub rules: &'static scheduler::rules::Rules,
}

/// Registries that resolve injected bug names to store and scheduler rules.
pub const RULE_REGISTRIES: RuleRegistries = RuleRegistries {
    stores: RuleRegistry::new(store_rules),
    scheduler: RuleRegistry::new(scheduler_rules),
};

/// Looks up a Raft core bug by name.
#[must_use]
pub fn find_raft_bug(name: &str) -> Option<&'static InjectedBug> {
    CATALOG.iter().find(|bug| bug.name == name)
}

/// Returns the store rules for the named Raft or store bug, or `None` if there is no such bug.
#[must_use]
pub fn store_rules(name: &str) -> Option<&'static raftstore::Rules> {
    let store_bug = || STORES.iter().find(|bug| bug.name == name);
    find_raft_bug(name).map(|bug| bug.store).or_else(|| store_bug().map(|bug| bug.rules))
}

/// Returns the scheduler rules for the named bug, or `None` if there is no such bug.
#[must_use]
pub fn scheduler_rules(name: &str) -> Option<&'static scheduler::rules::Rules> {
    SCHEDULER_BUGS.iter().find(|bug| bug.name == name).map(|bug| bug.rules)
}

/// Returns the catalog's `'static` copy of the bug name `name`, or `None` if there is no such bug.
#[must_use]
pub fn static_bug_name(name: &str) -> Option<&'static str> {
    let raft_names = CATALOG.iter().map(|bug| bug.name);
    let store_names = STORES.iter().map(|bug| bug.name);
    let scheduler_names = SCHEDULER_BUGS.iter().map(|bug| bug.name);
    raft_names.chain(store_names).chain(scheduler_names).find(|known| *known == name)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn bug_names_are_unique_and_resolvable() {
        let raft_names = CATALOG.iter().map(|bug| bug.name);
        let store_names = STORES.iter().map(|bug| bug.name);
        let scheduler_names = SCHEDULER_BUGS.iter().map(|bug| bug.name);
        let names: Vec<&str> = raft_names.chain(store_names).chain(scheduler_names).collect();
        let distinct: BTreeSet<&str> = names.iter().copied().collect();
        assert_eq!(distinct.len(), names.len());
        for name in names {
            assert_eq!(super::static_bug_name(name), Some(name));
            assert!(store_rules(name).is_some() != scheduler_rules(name).is_some());
            assert!(find_raft_bug(name).is_none_or(|bug| bug.name == name));
        }
        assert!(store_rules("no such rule").is_none() && scheduler_rules("none").is_none());
        assert_eq!(super::static_bug_name("no such rule"), None);
    }
}
