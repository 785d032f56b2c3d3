//! End-to-end tests of the lab's page and command line, on the Go fixtures.
//!
//! `cargo xtask test --all` runs them with the playground's, and the modules `chromium`,
//! `journeys`, `nightly` and `release` mean the same as there.

mod chromium {
    mod mistakes;
    mod release;
    mod tinykv;
}
mod generated;
mod hashes;
mod journeys {
    mod fix;
    mod links;
    mod watch;
}
mod page;
mod support;
