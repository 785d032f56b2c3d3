//! The worker binary for a live cluster: the conductor and the stores.

fn main() {
    worker::start();
}
