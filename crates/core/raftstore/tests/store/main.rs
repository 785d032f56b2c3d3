//! Tests of stores through `Store::handle`, their only entry point.

#[cfg(target_arch = "wasm32")]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

mod admin;
mod audit;
mod chaos;
mod cluster;
mod commands;
mod course;
mod crashes;
mod damage;
mod dialects;
mod durability;
mod hibernate;
mod membership;
mod merge;
mod regions;
mod removed;
mod replica_reads;
mod scheduler_steps;
mod settings;
mod snapshots;
mod splits;
mod support;
// The scripts are files, which a browser cannot read.
#[cfg(not(target_arch = "wasm32"))]
mod transcripts;
