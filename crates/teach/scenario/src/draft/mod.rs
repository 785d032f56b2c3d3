//! Turns a run into the script of a figure.
//!
//! The run is divided into chapters, each of which ends at a stage. A script is then written and
//! run line by line, and each of its stages is compared with the one that the user saw.

mod picture;
mod story;
mod trial;
mod ways;
mod writer;

use std::cell::Cell;

use cluster::{Recording, RuleRegistries};
use teach_types::script::{FigureDraft, MAX_SCRIPT_EVENTS, NoScript};
use types::{
    id::MAX_SAFE,
    settings::{Settings, TABLE},
};

pub use self::picture::differences;
use self::{
    story::Story,
    trial::{Allowance, Trial},
    writer::{Style, Writer},
};

/// The election timeout with which only the script starts elections.
const NO_ELECTIONS_TICKS: u64 = 1_000;
/// How many seeds are tried. A stage with messages in flight depends on their order of arrival.
const SEEDS: u64 = 3;

/// Returns the script that reproduces the most stages of `recording`, which has one segment.
///
/// # Errors
///
/// Returns [`NoScript`] if no script can perform the actions of the run.
pub fn write(recording: Recording, registries: RuleRegistries) -> Result<FigureDraft, NoScript> {
    let story = Story::read(recording, registries)?;
    search(&story, &Allowance::new(Cell::new(MAX_SCRIPT_EVENTS)), registries)
}

/// Once `allowance` is spent, only the run's own timing is left to try, which takes one pass.
fn search(
    story: &Story,
    allowance: &Allowance,
    registries: RuleRegistries,
) -> Result<FigureDraft, NoScript> {
    let conditional = (0..SEEDS).flat_map(|offset| {
        let seed = (story.settings.seed + offset) % (MAX_SAFE + 1);
        let settings = Settings { seed, ..story.settings };
        let decided = Settings { election_ticks: NO_ELECTIONS_TICKS, ..settings };
        let rehearses = offset == 0 && story.is_short;
        [(decided, Style::Decided, rehearses), (settings, Style::Guided, rehearses)]
    });
    let flaws = |draft: &Result<FigureDraft, NoScript>| match draft {
        Ok(draft) => draft.stages.iter().filter(|stage| !stage.differences.is_empty()).count(),
        Err(_) => usize::MAX,
    };
    let mut drafts = Vec::new();
    for (settings, style, rehearses) in conditional.chain([(story.settings, Style::Timed, false)]) {
        // What a workload writes depends on the timing, so every condition would only time out.
        if story.has_workload && style != Style::Timed {
            continue;
        }
        if !rehearses && drafts.iter().any(|draft| flaws(draft) == 0) {
            break;
        }
        let is_timed = style == Style::Timed;
        let allowance =
            if is_timed { Allowance::new(Cell::new(u64::MAX)) } else { allowance.clone() };
        let trial = Trial::new(settings, rehearses, allowance, registries);
        let written = Writer::new(trial, style).write(&story.chapters);
        let is_rehearsed = matches!(written, Ok((_, true)));
        let draft = written.map(|(stages, _)| FigureDraft {
            settings: changes(settings),
            is_timed,
            stages,
        });
        if is_rehearsed {
            return draft;
        }
        drafts.push(draft);
    }
    drafts.into_iter().min_by_key(flaws).unwrap_or(Err(NoScript::TooLong))
}

fn changes(settings: Settings) -> Vec<(String, String)> {
    let changed = TABLE.iter().filter(|spec| spec.get(&settings) != spec.get(&Settings::default()));
    changed.map(|spec| (spec.name.to_owned(), spec.format(spec.get(&settings)))).collect()
}

#[cfg(test)]
mod tests {
    use mutants::RULE_REGISTRIES;

    use super::*;
    use crate::{Line, Run};

    #[test]
    fn search_past_its_allowance_repeats_the_timing() {
        let mut run = Run::new(Settings::default(), RULE_REGISTRIES);
        for line in ["run 2 s", "put x = 1", "run 1 s"] {
            run.execute(&Line::try_from(line.to_owned()).expect(line)).expect(line);
        }
        let story = Story::read(run.recording().expect("valid"), RULE_REGISTRIES).expect("a story");
        for (events, is_timed) in [(MAX_SCRIPT_EVENTS, false), (10, true)] {
            let draft = search(&story, &Allowance::new(Cell::new(events)), RULE_REGISTRIES)
                .expect("a script");
            assert_eq!(draft.is_timed, is_timed);
            assert!(draft.stages.iter().all(|stage| stage.differences.is_empty()));
        }
    }
}
