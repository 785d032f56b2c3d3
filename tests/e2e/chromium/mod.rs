//! Tests whose results do not depend on the browser. Firefox skips them.

pub(crate) mod basics;
pub(crate) mod bounded_input;
pub(crate) mod budgets;
pub(crate) mod checks;
pub(crate) mod commands;
pub(crate) mod course;
pub(crate) mod devices;
mod embed_guards;
pub(crate) mod explanations;
pub(crate) mod finder;
pub(crate) mod first_visit;
pub(crate) mod forms;
mod lesson_runs;
pub(crate) mod lessons;
pub(crate) mod links;
pub(crate) mod message_commands;
mod motion;
pub(crate) mod past;
pub(crate) mod random_clicks;
pub(crate) mod registry;
pub(crate) mod scenarios;
pub(crate) mod storage;
pub(crate) mod submissions;
pub(crate) mod translation;
pub(crate) mod trunk_serve;
