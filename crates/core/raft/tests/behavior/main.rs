//! Tests for the basic protocol from the paper, with fixed membership.
//!
//! Disk writes complete immediately by default. Tests with slow disks are in [`persistence`].

#[cfg(target_arch = "wasm32")]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

#[path = "../harness/mod.rs"]
mod harness;

mod commit;
mod election;
mod facts;
mod group;
mod hostile;
mod interleaving;
mod persistence;
mod replication;
mod restart;
mod votes;
