//! Passes the hashes of fresh seeds to the suites that run the same seeds in wasm. A native test
//! has left them in the target folder.

use std::path::Path;

fn main() {
    // Each commit has other seeds. The end-to-end tests must not be compiled again for them.
    if std::env::var("CARGO_CFG_TARGET_ARCH").as_deref() != Ok("wasm32") {
        println!("cargo::rerun-if-changed=build.rs");
        return;
    }
    let path = Path::new("../target/fresh-seeds.txt");
    println!("cargo::rerun-if-changed={}", path.display());
    // Without the file the suites fail, and their message says how to make it.
    let text = std::fs::read_to_string(path).unwrap_or_default();
    let out = std::env::var("OUT_DIR").expect("cargo names a folder");
    std::fs::write(Path::new(&out).join("fresh-seeds.txt"), text).expect("the folder is there");
}
