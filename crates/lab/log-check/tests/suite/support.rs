//! Shared test helpers.

use i18n::{Lang, Message};
use log_check::{LogCheck, Place, Report};

/// Strips indentation and blank lines from a multiline literal.
pub(crate) fn dedent(text: &str) -> String {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.map(|line| format!("{line}\n")).collect()
}

/// Translates a message to English.
pub(crate) fn en(message: &Message) -> String {
    log_check::locale(Lang::En).translate(message)
}

/// Translates a message to Chinese.
pub(crate) fn zh(message: &Message) -> String {
    log_check::locale(Lang::Zh).translate(message)
}

/// Checks a single file and returns the report.
pub(crate) fn check_log_bytes(log: &[u8]) -> Report {
    let mut check = LogCheck::new();
    assert!(check.start_file("test.log"));
    for slice in log.chunks(1_000) {
        assert!(check.read(slice));
    }
    check.finish_file();
    check.report(&mut |place: Place| {
        let from = usize::try_from(place.at).expect("offset should fit in usize");
        log[from..from + place.length as usize].to_vec()
    })
}

/// Checks `log` as a single file and returns the report.
pub(crate) fn check_log_text(log: &str) -> Report {
    check_log_bytes(log.as_bytes())
}

/// Returns the violated invariant and the line numbers that prove it.
pub(crate) fn find_violation(log: &str) -> Option<(&'static str, Vec<u32>)> {
    let proof = check_log_text(log).proof?;
    let names = ["", "R1", "R2", "R3", "R4", "R5", "R6", "R7", "R8", "R9", "R10", "R11"];
    let rule = names[usize::from(proof.invariant.number())];
    let lines = proof.quotes.iter().map(|quote| quote.line).collect();
    Some((rule, lines))
}

/// Returns the English description of the violation.
pub(crate) fn violation_title(log: &str) -> String {
    let proof = check_log_text(log).proof;
    proof.map(|proof| en(&proof.what)).unwrap_or_default()
}
