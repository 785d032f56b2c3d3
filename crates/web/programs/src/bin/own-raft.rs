//! Starts the page *Run your own Raft*.

fn main() {
    #[cfg(target_arch = "wasm32")]
    lab_page::page::start();
}
