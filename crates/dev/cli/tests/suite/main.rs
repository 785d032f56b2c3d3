//! Tests that run the compiled program, or that need both the page and the engine.

mod check_links;
mod injected_bugs;
mod soak;
