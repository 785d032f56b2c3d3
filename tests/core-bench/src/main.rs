//! `core-bench CASE REFERENCE ROUNDS` prints its samples as a JSON array. `REFERENCE` is `raft_rs`,
//! `raft_rs_lean` or `instrumented`. This binary is run by `cargo xtask bench`.

use std::process::ExitCode;
use std::sync::LazyLock;
use std::time::Instant;

static START: LazyLock<Instant> = LazyLock::new(Instant::now);

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let result = match args.as_slice() {
        [name, reference, rounds] => run_benchmark(name, reference, rounds),
        _ => Err("usage: core-bench CASE REFERENCE ROUNDS".to_owned()),
    };
    match result {
        Ok(text) => {
            println!("{text}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run_benchmark(name: &str, reference: &str, rounds: &str) -> Result<String, String> {
    let rounds =
        rounds.parse().map_err(|error| format!("invalid round count `{rounds}`: {error}"))?;
    let now = || START.elapsed().as_secs_f64();
    let samples = core_bench::sample::run(name, reference, rounds, now)?;
    serde_json::to_string(&samples).map_err(|error| error.to_string())
}
