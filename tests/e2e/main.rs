//! End-to-end tests that drive the built page in a real browser.
//!
//! `cargo xtask test --only e2e-chromium` builds the page and runs them. Firefox runs only the
//! tests whose behavior can differ between browsers.

mod basics;
mod browser_faults;
mod budgets;
mod checks;
mod clusters;
mod commands;
mod course;
mod disks;
mod element;
mod embed;
mod examples;
mod explanations;
mod figures;
mod finder;
mod first_visit;
mod forms;
mod full_scenario;
mod instructors;
mod keyboard;
mod lab;
mod lab_bugs;
mod lab_generated;
mod lab_hashes;
mod lab_interactive;
mod lab_stage;
mod lab_tinykv;
mod lab_watch;
mod lessons;
mod links;
mod message_commands;
mod offline;
mod operations;
mod other_engines;
mod past;
mod place;
mod recording;
mod recovery;
mod registry;
mod reload;
mod report;
mod rows;
mod scenarios;
mod screens;
mod submissions;
mod time;
mod trunk_serve;
mod workers;
mod writer;
