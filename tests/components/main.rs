//! Component tests. They mount the Yew views in a browser, send DOM events, and check the DOM and
//! the emitted actions. The cluster is simulated in the test and advances only when the test drives
//! it, which makes the tests deterministic.
//!
//! Run them with `cargo test --target wasm32-unknown-unknown -p tests --test components`.

#![cfg(target_arch = "wasm32")]

mod page;

mod bugs;
mod caption;
mod catalogs;
mod checks;
mod client;
mod commands;
mod data;
mod embed;
mod errors;
mod events;
mod finder;
mod focus;
mod glossary;
mod guide;
mod inspector;
mod lessons;
mod logs;
mod map;
mod message_menu;
mod network;
mod operations;
mod playback;
mod player;
mod presenter;
mod regions;
mod search;
mod settings;
mod share;
mod side_panel;
mod stage;
mod steps;
mod store_state;
mod timeline;
mod workloads;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
