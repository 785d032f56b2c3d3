//! Transcript tests: each file in `scripts/` drives a group with [`runner::Command`]s, and records
//! every message and decision. tests/README.md explains how to add and update them.

mod format;
mod runner;

#[test]
fn scripts_produce_their_transcripts() {
    let pattern = "tests/transcripts/scripts/[!.]*.txt";
    let paths: Vec<_> = glob::glob(pattern).expect("invalid pattern").flatten().collect();
    assert!(!paths.is_empty(), "no file matches {pattern}");
    for path in paths {
        goldenscript::run(&mut runner::Runner::default(), &path)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }
}
