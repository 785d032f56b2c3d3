//! Checks whether the history of a key-value store is linearizable: whether one order of all
//! operations respects real time and explains every response (invariant R16).
//!
//! The entry points are [`check`] for a complete [`History`], and [`LiveHistory`] for one that is
//! still growing. A [`Verdict`] is a valid order, the operation that no order explains, or
//! "unknown" if the [`Budget`] ran out.
//!
//! The algorithm is that of Wing and Gong ("Testing and verifying concurrent objects", 1993) with
//! the memoization of Lowe ("Testing for linearizability", 2017), as in Porcupine. It searches one
//! key at a time and never visits a configuration (the operations placed so far, and the value of
//! the key) twice.
//!
//! # What counts as order
//!
//! * Operation A comes before B if A returned at an *earlier* instant than B was invoked. At equal
//!   instants the two are concurrent, because clocks are rounded.
//! * Operations of one client keep their order, even if one returns at the instant at which the
//!   next is invoked. If two of them took no time at the same instant, their order is unknown.
//! * An operation with an unknown outcome may take effect at any instant after its invocation, or
//!   never. Its client may have continued with others meanwhile.
//! * An operation that certainly failed had no effect and does not belong into a history. A
//!   compare-and-set that found another value does: it has an answer.
//!
//! # What a key does
//!
//! A key holds bytes or is absent. At first it is absent. An append to an absent key works like a
//! put. A compare-and-set may expect absence. For stores that cannot tell an absent key from an
//! empty value, use [`History::with_absent_as_empty`].
//!
//! # Which prefix is the longest
//!
//! Cut the history of one key right after a return. Operations that returned by then must be in
//! the order. Operations that were open then are optional, but if one is in the order, it must fit
//! its later answer. If a cut has an order, every earlier cut has one, too. So there is a first
//! return without an order: that operation *cannot be placed*, and an order for the cut before it
//! is the *longest linearizable prefix*. Returns of the same instant count in the order of their
//! invocations, then of the list.
//!
//! # Why the search is short
//!
//! A get or a compare-and-set reads the key. All other operations are *blind*. A put or a delete
//! also hides the value before it. So every order consists of *segments*: a blind write, then
//! operations up to the last read, then blind operations whose effects nobody reads. For example,
//! in `put 1, get → 1, put 2, put 3, get → 3`, nobody reads the 2. The search only decides about
//! effects that are read (`search::moves`). A blind operation that was open during a blind write
//! can always be placed right before it, so the search need not decide when it happened.
//!
//! Four rules make the search smaller. They can be combined, because each has the form *if the
//! order so far can be completed, then one completion ...*
//!
//! * ... first places the reads whose answers fit, the writes that nobody can read, and the writes
//!   whose readers are all open (`search::forced`);
//! * ... lets every read find its value before it returns (`search::dead_end`);
//! * ... takes, of operations with the same effect, the first to return (`search::choice`);
//! * ... also exists if fewer optional operations were placed so far (`optional`).
//!
//! A failed search remembers the latest return that made it backtrack. The history up to that
//! return has no order either.
//!
//! Recording histories and file formats belong to other crates.

#![deny(missing_docs)]
#![deny(clippy::float_arithmetic)]

mod judge;
mod left;
mod live;
mod operation;
mod optional;
mod overwritten;
mod pieces;
mod problem;
mod queue;
mod search;
mod seen;
#[cfg(test)]
mod tests;
mod value;
mod verdict;

pub use live::{LiveHistory, LiveVerdict, OPEN_MAX, Unexplained};
pub use operation::{Action, History, HistoryError, OPERATIONS_MAX, Operation};
pub use verdict::{Budget, KeyOrder, Report, Verdict};

use crate::judge::{Judge, Judged, Spent};

/// Judges a history, the keys with the fewest operations first. If one key has no order, the
/// history is not linearizable, even if other keys are undecided.
///
/// The steps of the budget are for the whole history. Each key may use an equal share of what is
/// left. So a hard key does not use up the steps of the others, and the last and largest key gets
/// everything that remains.
#[must_use]
pub fn check(history: &History, budget: Budget) -> Report {
    let mut keys: Vec<(&[u8], &[usize])> = history.keys().collect();
    keys.sort_by_key(|(key, operations)| (operations.len(), *key));
    let mut spent = Spent::default();
    let mut witness = Vec::with_capacity(keys.len());
    let mut unknown = None;
    for (done, (key, operations)) in keys.iter().enumerate() {
        let keys_left = (keys.len() - done) as u64;
        let share = budget.steps.saturating_sub(spent.steps) / keys_left;
        let mut judge = Judge {
            history,
            operations,
            limits: Budget {
                steps: spent.steps.saturating_add(share),
                ..budget
            },
            spent: &mut spent,
        };
        match judge.judge() {
            Judged::Ordered(order) => witness.push(KeyOrder {
                key: key.to_vec(),
                order,
            }),
            Judged::Broken {
                prefix,
                blocked,
                longest,
            } => {
                return spent.report(Verdict::NotLinearizable {
                    key: key.to_vec(),
                    prefix,
                    blocked,
                    longest,
                });
            }
            Judged::Open => {
                unknown.get_or_insert_with(|| key.to_vec());
            }
        }
    }
    if let Some(key) = unknown {
        return spent.report(Verdict::Unknown { key, budget });
    }
    witness.sort();
    spent.report(Verdict::Linearizable { witness })
}
