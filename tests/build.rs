//! Copies the simulation seeds derived from this commit, with their native hashes, to `OUT_DIR` for
//! the tests that rerun them in WebAssembly. A native test writes the file beforehand. Also
//! collects the stylesheets for the component tests.

use std::path::Path;

fn main() {
    // The seeds change with every commit. Skip them in native builds, so that the end-to-end tests
    // are not recompiled each time.
    if std::env::var("CARGO_CFG_TARGET_ARCH").as_deref() != Ok("wasm32") {
        println!("cargo::rerun-if-changed=build.rs");
        return;
    }
    let out = std::env::var("OUT_DIR").expect("Cargo sets OUT_DIR");
    copy_seeds(Path::new(&out));
    concatenate_stylesheets(Path::new(&out));
}

fn concatenate_stylesheets(out: &Path) {
    let mut text = String::new();
    for pattern in ["../www/styles/tokens.css", "../crates/web/app/src/**/*.css"] {
        for sheet in glob::glob(pattern).expect("the pattern is valid").flatten() {
            println!("cargo::rerun-if-changed={}", sheet.display());
            text += &std::fs::read_to_string(sheet).expect("the stylesheet is readable");
        }
    }
    std::fs::write(out.join("app.css"), text).expect("OUT_DIR is writable");
}

fn copy_seeds(out: &Path) {
    let path = Path::new("../target/fresh-seeds.txt");
    println!("cargo::rerun-if-changed={}", path.display());
    // If the file is missing, the suites fail with a message that explains how to generate it.
    let text = std::fs::read_to_string(path).unwrap_or_default();
    std::fs::write(out.join("fresh-seeds.txt"), text).expect("OUT_DIR is writable");
}
