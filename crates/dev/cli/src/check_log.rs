//! `cargo xtask check-log FILE…`: checks a Raft log file for invariant violations.
//!
//! Reads JSON state lines (the playground's own log format) and the logs of etcd, TiKV and TinyKV
//! (`docs/reference/log-formats.md`), and prints the first pair of contradictory lines. Exit codes:
//! 0 no violation, 1 a definite or possible violation, 2 inconclusive.

use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context, Result, ensure};
use clap::Args;
use i18n::{Lang, Message};
use log_check::{LogCheck, MAX_FILES, Place, Report, Verdict};

/// Options of `check-log`.
#[derive(Debug, Args)]
pub(crate) struct CheckLog {
    /// The log file, or one file per server.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// Print the output in Chinese.
    #[arg(long)]
    zh: bool,
}

// Exit codes.
const EXIT_CLEAN: u8 = 0;
const EXIT_VIOLATION: u8 = 1;
const EXIT_INCONCLUSIVE: u8 = 2;

/// Size of the read buffer in bytes.
const CHUNK_SIZE: usize = 1 << 20;

/// Checks the files and prints the verdict.
pub(crate) fn run(options: &CheckLog) -> ExitCode {
    let lang = if options.zh { Lang::Zh } else { Lang::En };
    let (code, text) = match check_files(options) {
        Ok(report) => (exit_code(&report), format_report(&report, lang)),
        Err(error) => (EXIT_INCONCLUSIVE, format!("{error:#}")),
    };
    // Ignore a broken pipe (for example, when piping to `head`), so that the exit code still
    // reports the verdict.
    let _ = match code {
        EXIT_INCONCLUSIVE => writeln!(io::stderr(), "{text}"),
        _ => writeln!(io::stdout(), "{text}"),
    };
    ExitCode::from(code)
}

fn check_files(options: &CheckLog) -> Result<Report> {
    let mut check = LogCheck::new();
    // Keep the files open, so that the report can quote lines.
    let mut files = Vec::new();
    let mut buffer = vec![0; CHUNK_SIZE];
    for path in &options.files {
        let name = || path.display().to_string();
        let mut file = File::open(path).with_context(name)?;
        let is_accepted = check.start_file(&name());
        ensure!(is_accepted, "too many files; the limit is {MAX_FILES}");
        loop {
            let length = file.read(&mut buffer).with_context(name)?;
            if length == 0 || !check.read(&buffer[..length]) {
                break;
            }
        }
        files.push(file);
    }
    check.finish_file();
    Ok(check.report(&mut |place| read_line_at(&mut files, place)))
}

/// Rereads the log line at the file position `place`, so that the report can quote it. Returns an
/// empty vector if the line no longer exists.
fn read_line_at(files: &mut [File], place: Place) -> Vec<u8> {
    let mut line = Vec::new();
    if let Some(file) = files.get_mut(usize::from(place.file))
        && file.seek(SeekFrom::Start(place.at)).is_ok()
    {
        // On error, quote whatever was read.
        let _ = file.take(u64::from(place.length)).read_to_end(&mut line);
    }
    line
}

const fn exit_code(report: &Report) -> u8 {
    match report.verdict {
        Verdict::Violation(_) => EXIT_VIOLATION,
        Verdict::Clean => EXIT_CLEAN,
        Verdict::Inconclusive | Verdict::NoData => EXIT_INCONCLUSIVE,
    }
}

/// Formats the report for the terminal.
fn format_report(report: &Report, lang: Lang) -> String {
    let locale = log_check::locale(lang);
    let translate = |message: &Message| locale.translate(message);
    let mut text = format!("{}\n", translate(&report.headline));
    // Writing to a `String` cannot fail.
    if let Some(kit) = &report.kit {
        let _ = writeln!(text, "{} (docs/guide/own-raft.md)", translate(kit));
    }
    if let Some(proof) = &report.proof {
        let _ = writeln!(text, "\n{}  [{}]", translate(&proof.what), proof.invariant);
        for quote in &proof.quotes {
            let file = match quote.file.is_empty() {
                true => String::new(),
                false => format!("{}:", quote.file),
            };
            let _ = writeln!(text, "  {file}{}: {}", quote.line, quote.text);
        }
        let _ = writeln!(text, "  {}", translate(&proof.cause));
    }
    let facts: Vec<_> = report.facts.iter().map(translate).collect();
    let _ = write!(text, "\n{}", facts.join(", "));
    for section in &report.sections {
        let _ = write!(text, "\n\n{}:", translate(&section.title));
        for line in &section.lines {
            let _ = write!(text, "\n  {}", translate(line));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run_check_log_on(text: &str) -> (u8, String) {
        let dir = tempfile::tempdir().expect("failed to create temp dir");
        let path = dir.path().join("raft.log");
        std::fs::write(&path, text).expect("failed to write file");
        let files = vec![path];
        let report = check_files(&CheckLog { files, zh: false }).expect("log should be readable");
        (exit_code(&report), format_report(&report, Lang::En))
    }

    #[test]
    fn violation_sets_exit_code_and_quotes_conflicting_lines() {
        let vote = |term: u32, vote: u32| {
            format!("{{\"id\":2,\"life\":1,\"term\":{term},\"vote\":{vote}}}\n")
        };
        let own = "{\"id\":0,\"life\":1,\"term\":4}\n{\"id\":1,\"life\":1,\"term\":4}\n";
        let votes = format!("{own}{}", vote(4, 0));
        let (code, text) = run_check_log_on(&votes);
        assert_eq!(code, EXIT_CLEAN, "{text}");
        let (code, text) = run_check_log_on(&format!("{votes}{}", vote(4, 1)));
        assert_eq!(code, EXIT_VIOLATION);
        let expected = "S2 votes twice in term 4: for S0, then for S1";
        assert!(text.contains(expected), "{text}");
        for (line, to) in [(3, 0), (4, 1)] {
            let quote = format!("  {line}: {}", vote(4, to));
            assert!(text.contains(&quote), "{text}");
        }
        for inconclusive in ["S0 becomes leader in term 1\n", &format!("{votes}--- FAIL: TestA\n")]
        {
            let (code, text) = run_check_log_on(inconclusive);
            assert_eq!(code, EXIT_INCONCLUSIVE, "{text}");
            assert!(text.contains("“Run your own Raft” tests your code"), "{text}");
        }
    }
}
