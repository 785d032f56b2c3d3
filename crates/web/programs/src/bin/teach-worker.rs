//! The worker binary for lessons and *My test fails*. It is fetched on demand.

fn main() {
    teach_worker::start();
}
