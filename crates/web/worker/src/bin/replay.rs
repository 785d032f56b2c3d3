//! The wasm module of the replay worker. It is larger than the module of a live cluster, and rarely
//! needed.

fn main() {
    worker::start_replay();
}
