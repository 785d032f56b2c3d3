//! The options of `wasm-bindgen` that Trunk and our benchmark use.
//!
//! `cargo xtask serve` compiles this only if no prebuilt `wasm-bindgen` is available. The official
//! package also contains the test runner, whose HTTP server and client would delay the first page.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

use clap::Parser;
use wasm_bindgen_cli_support::Bindgen;

#[derive(Hash, Parser)]
#[command(name = "wasm-bindgen", version)]
struct Options {
    input: PathBuf,
    #[arg(long, value_parser = ["web", "nodejs"])]
    target: String,
    #[arg(long)]
    out_dir: PathBuf,
    #[arg(long)]
    out_name: Option<String>,
    #[arg(long)]
    no_typescript: bool,
}

fn main() -> anyhow::Result<()> {
    let options = Options::parse();
    // Trunk calls this for all five programs after every change, but most modules are the same.
    let name = options.input.file_name().unwrap_or_default();
    let stamp = options.out_dir.join(name).with_extension("stamp");
    let mut hasher = DefaultHasher::new();
    (
        env!("CARGO_PKG_VERSION"),
        &options,
        fs::read(&options.input)?,
    )
        .hash(&mut hasher);
    let hash = hasher.finish().to_string();
    if fs::read_to_string(&stamp).is_ok_and(|last| last == hash) {
        return Ok(());
    }
    fs::create_dir_all(&options.out_dir)?;
    fs::write(&stamp, "")?;

    let mut bindgen = Bindgen::new();
    bindgen.input_path(options.input);
    bindgen.web(options.target == "web")?;
    bindgen.nodejs(options.target == "nodejs")?;
    bindgen.typescript(!options.no_typescript);
    // The default of the official program, but not of its library.
    bindgen.omit_default_module_path(false);
    if let Some(name) = &options.out_name {
        bindgen.out_name(name);
    }
    bindgen.generate(options.out_dir)?;
    Ok(fs::write(stamp, hash)?)
}
