//! The wasm module of a live cluster: its conductor and its stores.

fn main() {
    worker::start();
}
