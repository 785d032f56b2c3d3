//! `core-bench CASE ROUNDS` prints its samples as a JSON array. This binary is run by `cargo xtask
//! bench core`.

use std::sync::LazyLock;
use std::time::Instant;

use anyhow::{Context, Result, bail};

static START: LazyLock<Instant> = LazyLock::new(Instant::now);

fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [name, rounds] = args.as_slice() else {
        bail!("usage: core-bench CASE ROUNDS");
    };
    let rounds = rounds.parse().with_context(|| format!("invalid round count `{rounds}`"))?;
    let now = || START.elapsed().as_secs_f64();
    let samples = core_bench::sample::run(name, rounds, now)?;
    println!("{}", serde_json::to_string(&samples)?);
    Ok(())
}
