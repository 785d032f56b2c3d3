//! Tests of stores through `Store::handle`, their only entry point.

mod audit;
mod chaos;
mod cluster;
mod commands;
mod crashes;
mod damage;
mod dialects;
mod durability;
mod harness;
mod hibernate;
mod regions;
mod removed;
mod settings;
mod snapshots;
