//! Traces of the kit, written by hand.

mod clients;
mod evidence;
mod innocent;
mod order;
mod regions;
mod report;
mod rules;
mod standstill;
mod support;
mod why;
