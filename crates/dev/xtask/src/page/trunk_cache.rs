//! Trunk's `pre_build` hook. Trunk downloads `wasm-bindgen` and `wasm-opt` from GitHub unless they
//! are on `PATH` or in its cache. Many students cannot reach GitHub, so the hook fills the cache.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use directories::ProjectDirs;

use super::Profile;
use crate::exec;
use crate::steps::Steps;
use crate::tools::{self, BINARYEN, InstalledTools, Tool, WASM_BINDGEN};

/// Part of the help text of our substitute for `wasm-bindgen`.
const SUBSTITUTE_MARK: &str = "Raft Playground";

/// Installs the WebAssembly target, and the tools that Trunk would otherwise download.
pub(crate) fn provide_tools(steps: &mut Steps) -> Result<()> {
    tools::add_wasm_target(steps)?;
    let cache = &cache_dir()?;

    let bindgen = bindgen_path(cache);
    if is_missing(&WASM_BINDGEN, &bindgen) {
        let tools = InstalledTools::default().with_wasm_bindgen(steps)?;
        copy_program(&tools.program_path(WASM_BINDGEN.program)?, &bindgen)?;
        if is_substitute(&bindgen) {
            println!(
                "Added our substitute for wasm-bindgen to Trunk's cache, where your other projects \
                 will also find it: {}\nTo remove it, run `cargo xtask clean --tools`.",
                bindgen.display()
            );
        }
    }

    // The npm package has a self-contained script, whereas Trunk expects `wasm-opt.exe` on Windows.
    let is_release = Profile::of_trunk_hook() == Profile::Release;
    let wasm_opt = wasm_opt_path(cache);
    if is_release && cfg!(unix) && is_missing(&BINARYEN, &wasm_opt) {
        match tools::prepare(&[BINARYEN], steps) {
            Ok(tools) => copy_program(&tools.program_path(BINARYEN.program)?, &wasm_opt)?,
            Err(error) => println!("{error:#}\nTrunk will download wasm-opt from GitHub instead."),
        }
    }
    Ok(())
}

/// Returns the directory of Trunk's cache, which all of the user's projects share.
pub(crate) fn cache_dir() -> Result<PathBuf> {
    let dirs = ProjectDirs::from("dev", "trunkrs", "trunk").context("no home directory")?;
    Ok(dirs.cache_dir().to_path_buf())
}

/// Removes our substitute for `wasm-bindgen` from `cache`. An official program stays.
pub(crate) fn remove_substitute(cache: &Path) -> Result<()> {
    let bindgen = bindgen_path(cache);
    if is_substitute(&bindgen) {
        fs::remove_file(&bindgen)
            .with_context(|| format!("cannot remove {}", bindgen.display()))?;
        println!("Removed {}", bindgen.display());
    }
    Ok(())
}

/// Whether `program` was compiled from `crates/dev/bindgen`.
fn is_substitute(program: &Path) -> bool {
    exec::capture_stdout(program, &["--help"]).is_some_and(|help| help.contains(SUBSTITUTE_MARK))
}

fn bindgen_path(cache: &Path) -> PathBuf {
    let name = format!("wasm-bindgen{}", std::env::consts::EXE_SUFFIX);
    cache.join(format!("wasm-bindgen-{}", WASM_BINDGEN.version)).join(name)
}

fn wasm_opt_path(cache: &Path) -> PathBuf {
    cache.join(format!("wasm-opt-version_{}/bin/wasm-opt", BINARYEN.version))
}

fn is_missing(tool: &Tool, cached: &Path) -> bool {
    !cached.exists() && tool.find_on_path().is_none()
}

/// Copies a program atomically, so that an interrupted build leaves no broken file in the cache.
fn copy_program(source: &Path, destination: &Path) -> Result<()> {
    let dir = destination.parent().context("the destination has no directory")?;
    let partial = dir.join(format!("partial-{}", std::process::id()));
    fs::create_dir_all(dir)
        .and_then(|()| fs::copy(source, &partial))
        .and_then(|_| fs::rename(&partial, destination))
        .with_context(|| format!("cannot copy {} to {}", source.display(), dir.display()))
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use crate::{files, stand_in};

    #[test]
    fn removes_the_substitute_but_not_the_official_program() -> Result<()> {
        let cache = exec::report_dir("trunk cache test")?;
        let source = files::read_text(&exec::root().join("crates/dev/bindgen/src/main.rs"))?;
        let about = source.split("about = ").nth(1).and_then(|rest| rest.split('"').nth(1));
        let about = about.context("the substitute has no help text")?;
        for (help, is_kept) in [("Generates JS bindings", true), (about, false)] {
            stand_in::write_program(&bindgen_path(&cache), help)?;
            remove_substitute(&cache)?;
            assert_eq!(bindgen_path(&cache).exists(), is_kept, "{help}");
        }
        Ok(())
    }
}
