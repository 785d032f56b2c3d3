//! A minimal `wasm-bindgen` CLI. It supports every option that Trunk may pass, because the user's
//! other projects can find it in Trunk's cache.
//!
//! `cargo xtask` compiles this only if no prebuilt `wasm-bindgen` is available. The official
//! package also contains the test runner, whose HTTP server and client would slow down the build.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

use clap::Parser;
use wasm_bindgen_cli_support::Bindgen;

#[derive(Hash, Parser)]
// `cargo xtask clean --tools` recognizes this program by its help text.
#[command(name = "wasm-bindgen", version, about = "A minimal wasm-bindgen from Raft Playground")]
struct Options {
    input: PathBuf,
    #[arg(long, value_parser = ["bundler", "deno", "no-modules", "nodejs", "web"])]
    target: String,
    #[arg(long)]
    out_dir: PathBuf,
    #[arg(long)]
    out_name: Option<String>,
    #[arg(long)]
    no_typescript: bool,
    #[arg(long)]
    keep_debug: bool,
    #[arg(long)]
    no_demangle: bool,
    /// Ignored, because the feature is detected in the module.
    #[arg(long)]
    reference_types: bool,
    /// Ignored, because the feature is detected at run time.
    #[arg(long)]
    weak_refs: bool,
}

impl Options {
    /// Returns a hash of the options, the input module and the output module. Including the output
    /// forces a rebuild if that file is deleted, or overwritten by another `wasm-bindgen`.
    fn fingerprint(&self, name: &str) -> String {
        let output = self.out_dir.join(format!("{name}_bg.wasm"));
        let modules = [&self.input, &output].map(|path| fs::read(path).ok());
        let mut hasher = DefaultHasher::new();
        (env!("CARGO_PKG_VERSION"), self, modules).hash(&mut hasher);
        hasher.finish().to_string()
    }
}

fn main() -> anyhow::Result<()> {
    let options = Options::parse();
    let stem = options.input.file_stem().unwrap_or_default().to_string_lossy();
    let name = options.out_name.as_deref().unwrap_or(&stem);
    // Skip unchanged modules, because Trunk runs this for all five programs after every edit.
    let stamp = options.out_dir.join(format!("{name}.stamp"));
    if fs::read_to_string(&stamp).is_ok_and(|last| last == options.fingerprint(name)) {
        return Ok(());
    }

    let mut bindgen = Bindgen::new();
    bindgen.input_path(&options.input).out_name(name);
    bindgen.bundler(options.target == "bundler")?;
    bindgen.deno(options.target == "deno")?;
    bindgen.no_modules(options.target == "no-modules")?;
    bindgen.nodejs(options.target == "nodejs")?;
    bindgen.web(options.target == "web")?;
    bindgen.keep_debug(options.keep_debug).demangle(!options.no_demangle);
    bindgen.typescript(!options.no_typescript);
    // Match the official CLI, whose default differs from the library's.
    bindgen.omit_default_module_path(false);
    bindgen.generate(&options.out_dir)?;
    Ok(fs::write(stamp, options.fingerprint(name))?)
}
