//! The worker binary that checks students' own code and logs. It is fetched on demand.

fn main() {
    #[cfg(target_arch = "wasm32")]
    lab_worker::start();
}
