//! Measures log parsing throughput: `cargo run --release -p log-check --example speed`.

#![allow(clippy::print_stdout, reason = "printing is what this is for")]

use std::time::Instant;

use i18n::Lang;
use log_check::LogCheck;

/// The size of each log in bytes.
const LOG_BYTES: usize = 100_000_000;

/// Generates state lines for three servers that never disagree.
fn state_line(nth: usize) -> String {
    let (id, entry) = (nth % 3, nth / 30 + 1);
    format!(
        "{{\"us\":{nth}00,\"id\":{id},\"life\":\"0xc00012{id}000\",\"term\":9,\"vote\":0,\
         \"leads\":{},\
         \"commit\":{entry},\"last\":{entry},\"log\":[[0,0],[1,1],[4,3],[9,7],[11,9]]}}\n",
        id == 0
    )
}

/// Generates free-form debug output, which the checker ignores.
fn debug_output(nth: usize) -> String {
    let (id, term) = (nth % 3, nth / 1_000 + 1);
    format!("{nth:06} LOG1 S{id} appended entries {nth} up to {nth} from S{id}, term {term}\n")
}

fn measure_throughput(name: &str, line: fn(usize) -> String) {
    let mut log = String::with_capacity(LOG_BYTES + 200);
    for nth in 0.. {
        if log.len() >= LOG_BYTES {
            break;
        }
        log += &line(nth);
    }
    let start = Instant::now();
    let mut check = LogCheck::new();
    check.start_file(name);
    for slice in log.as_bytes().chunks(1 << 20) {
        check.read(slice);
    }
    check.finish_file();
    let report = check.report(&mut |_| Vec::new());
    let elapsed = start.elapsed();
    println!(
        "{name}: 100 MB in {} ms: {}",
        elapsed.as_millis(),
        log_check::locale(Lang::En).translate(&report.headline)
    );
}

fn main() {
    measure_throughput("state lines", state_line);
    measure_throughput("free text", debug_output);
}
