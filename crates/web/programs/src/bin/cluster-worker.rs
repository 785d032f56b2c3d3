//! The program of a live cluster: its conductor and its stores.

fn main() {
    worker::start();
}
