//! The wasm module of a simulated cluster that goes on with a recorded run. Only pages inside
//! others need it.

fn main() {
    worker::start_continued();
}
