//! The example is part of the site, and was recorded from a working solution to MIT's lab. The
//! lines around those that it marks are that lab's vote rule, so it must not include them.

use lab::{Program, SavedRun, SourceFiles};
use lab_protocol::report::Findings;

use super::EXAMPLE_RUN;
use crate::findings;

fn report(run: &SavedRun) -> Findings {
    findings::read(&run.result, &Program { files: run.files.clone(), ..Program::default() })
}

/// The lines that the run's events mark, with every other line left blank.
fn marked_sources(run: &SavedRun) -> SourceFiles {
    let quotes: Vec<_> = report(run).events.into_iter().filter_map(|event| event.quote).collect();
    let mut files = SourceFiles::new();
    for (name, source) in &run.files {
        let prefix = format!("{name}:");
        let marked: Vec<u32> = quotes
            .iter()
            .filter(|quote| quote.location.as_ref().is_some_and(|at| at.starts_with(&prefix)))
            .flat_map(|quote| &quote.lines)
            .filter(|line| line.is_marked)
            .map(|line| line.number)
            .collect();
        if let Some(&last) = marked.iter().max() {
            let lines: Vec<&str> = (1..=last)
                .zip(source.lines())
                .map(|(number, line)| if marked.contains(&number) { line } else { "" })
                .collect();
            files.insert(name.clone(), lines.join("\n"));
        }
    }
    files
}

#[test]
fn example_has_only_the_lines_that_its_report_marks() {
    let run = SavedRun::read(EXAMPLE_RUN).expect("the example should parse");
    let trimmed = SavedRun { files: marked_sources(&run), ..run.clone() };
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../app/example.run");
        std::fs::write(path, trimmed.write(true)).expect("failed to write the example");
    } else {
        assert!(trimmed == run, "the example has other lines: rerun with UPDATE_GOLDENFILES=1");
    }
}
