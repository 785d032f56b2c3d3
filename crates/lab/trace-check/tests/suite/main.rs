//! Tests on handwritten raftkit traces.

mod clients;
mod deviations;
mod evidence;
mod false_positives;
mod locations;
mod messages;
mod order;
mod regions;
mod root_cause;
mod rules;
mod shards;
mod splits;
mod standstill;
mod support;
