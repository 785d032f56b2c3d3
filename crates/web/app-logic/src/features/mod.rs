//! The features of the page. Each one has its state, its messages and its queries.

pub mod bugs;
pub mod caption;
pub mod challenges;
pub mod checks;
pub mod client;
pub mod embed;
pub mod events;
pub mod finder;
pub mod glossary;
pub mod guide;
pub mod inspector;
pub mod lab;
pub mod lessons;
pub mod logs;
pub mod operations;
pub mod playback;
pub mod presenter;
pub mod regions;
pub mod search;
pub mod settings;
pub mod share;
pub mod side_panel;
pub mod stage;
pub mod steps;
pub mod timeline;
pub mod why;
