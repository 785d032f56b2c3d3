//! Copies the simulation seeds derived from this commit, with their native hashes, to `OUT_DIR` for
//! the tests that rerun them in WebAssembly. A native test writes the file beforehand.

use std::path::Path;

fn main() {
    // The seeds change with every commit. Skip them in native builds, so that the end-to-end tests
    // are not recompiled each time.
    if std::env::var("CARGO_CFG_TARGET_ARCH").as_deref() != Ok("wasm32") {
        println!("cargo::rerun-if-changed=build.rs");
        return;
    }
    let path = Path::new("../target/fresh-seeds.txt");
    println!("cargo::rerun-if-changed={}", path.display());
    // If the file is missing, the suites fail with a message that explains how to generate it.
    let text = std::fs::read_to_string(path).unwrap_or_default();
    let out = std::env::var("OUT_DIR").expect("cargo names a folder");
    std::fs::write(Path::new(&out).join("fresh-seeds.txt"), text).expect("the folder is there");
}
