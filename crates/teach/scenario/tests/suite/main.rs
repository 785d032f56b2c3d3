//! Runs the scenarios, lessons, bug demos and course tests. `course` also runs in a browser.

#[cfg(target_arch = "wasm32")]
#[macro_use(test)]
extern crate wasm_test as wasm_bindgen_test;

mod authoring;
mod bugs;
mod bugs_without_demo;
mod course;
mod errors;
mod files;
mod inside;
mod instructions;
mod paper;
mod replica_reads;
mod requests;
mod scenarios;
#[cfg(not(target_arch = "wasm32"))]
mod schema;
mod syllabus;
mod texts;
