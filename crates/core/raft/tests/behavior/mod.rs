//! Tests for the basic protocol from the paper, with fixed membership.
//!
//! Disk writes complete immediately by default. Tests with slow disks are in [`persistence`].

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
