//! The basic protocol of the paper, in groups with fixed members.
//!
//! Disks write at once by default. Tests with slow disks are in [`persistence`].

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
