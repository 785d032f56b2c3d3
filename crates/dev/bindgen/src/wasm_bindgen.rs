//! The program `wasm-bindgen`, for trunk and for benches under Node.
//!
//! It is built here, because the page's own tool has compiled most of it already.

fn main() -> anyhow::Result<()> {
    wasm_bindgen_cli::wasm_bindgen::run_cli_with_args(std::env::args_os())
}
