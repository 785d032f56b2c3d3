//! Concatenates the page's stylesheets into `OUT_DIR` for the component tests.

use std::path::Path;

fn main() {
    // A change of style must not recompile the end-to-end tests.
    if std::env::var("CARGO_CFG_TARGET_ARCH").as_deref() != Ok("wasm32") {
        println!("cargo::rerun-if-changed=build.rs");
        return;
    }
    let mut text = String::new();
    for pattern in [
        "../www/styles/tokens.css",
        "../crates/web/ui/src/base.css",
        "../crates/web/app/src/**/[!.]*.css",
        "../crates/web/ui/src/style.css",
    ] {
        for sheet in glob::glob(pattern).expect("the pattern is valid").flatten() {
            println!("cargo::rerun-if-changed={}", sheet.display());
            text += &std::fs::read_to_string(sheet).expect("the stylesheet is readable");
        }
    }
    let out = std::env::var("OUT_DIR").expect("Cargo sets OUT_DIR");
    std::fs::write(Path::new(&out).join("app.css"), text).expect("OUT_DIR is writable");
}
