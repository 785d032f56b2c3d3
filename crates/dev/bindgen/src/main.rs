//! `bindgen IN.wasm NAME FOLDER`: writes `NAME.js` and `NAME_bg.wasm`, which a page can load.
//!
//! It does what `wasm-bindgen --target web --no-typescript` does, with the library behind that
//! program. `cargo xtask serve` builds it while the page compiles, instead of installing the tool.

use std::process::ExitCode;

use wasm_bindgen_cli_support::Bindgen;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [module, name, folder] = arguments.as_slice() else {
        eprintln!("usage: bindgen IN.wasm NAME FOLDER");
        return ExitCode::from(2);
    };
    match write(module, name, folder) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {module}: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn write(module: &str, name: &str, folder: &str) -> anyhow::Result<()> {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(module).out_name(name).web(true)?;
    // The program's default, which is not the library's: scripts find their module beside them.
    bindgen.omit_default_module_path(false);
    bindgen.generate(folder)
}
