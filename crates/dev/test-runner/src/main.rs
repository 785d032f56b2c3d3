//! The `wasm-bindgen-test-runner` binary, which Cargo uses to run WebAssembly tests.
//!
//! This is not part of `bindgen`, because building the page needs no HTTP server or client.

fn main() -> anyhow::Result<()> {
    wasm_bindgen_cli::wasm_bindgen_test_runner::run_cli_with_args(std::env::args_os())
}
