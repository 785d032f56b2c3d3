//! The WebAssembly module that the test server adds to the page. See `tests::hooks`.

fn main() {
    #[cfg(target_arch = "wasm32")]
    tests::hooks::install();
}
