//! The `wasm-bindgen-test-runner` binary, which Cargo uses to run WebAssembly tests.

fn main() -> anyhow::Result<()> {
    wasm_bindgen_cli::wasm_bindgen_test_runner::run_cli_with_args(std::env::args_os())
}
