//! Tests on handwritten raftkit traces.

mod clients;
mod evidence;
mod false_positives;
mod order;
mod regions;
mod report;
mod rules;
mod standstill;
mod support;
mod why;
