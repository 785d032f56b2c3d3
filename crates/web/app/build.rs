//! Concatenates the Fluent files of all features into one file per language, in `OUT_DIR`.

use std::{env, error::Error, fs, path::Path};

/// The directory with the texts that the page shares with the workers and the CLI.
const SHARED_TEXTS: &str = "../../../www/locales";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=src");
    println!("cargo::rerun-if-changed={SHARED_TEXTS}");
    let out_dir = env::var("OUT_DIR")?;
    for language in ["en", "zh-CN"] {
        let mut texts = String::new();
        for pattern in
            [format!("src/**/{language}.ftl"), format!("{SHARED_TEXTS}/*.{language}.ftl")]
        {
            for file in glob::glob(&pattern)? {
                texts += &fs::read_to_string(file?)?;
                texts.push('\n');
            }
        }
        fs::write(Path::new(&out_dir).join(format!("{language}.ftl")), texts)?;
    }
    Ok(())
}
