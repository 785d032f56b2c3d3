//! The entry point of the lab's workers.

fn main() {
    #[cfg(target_arch = "wasm32")]
    lab_worker::start();
}
