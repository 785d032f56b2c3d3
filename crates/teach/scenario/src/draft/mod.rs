//! Turns a run into the script of a figure.
//!
//! The run is divided into chapters, each of which ends at a stage. A script is then written and
//! run line by line, and each of its stages is compared with the one that the user saw.

mod picture;
mod story;
mod trial;
mod ways;
mod writer;

use cluster::{Recording, RuleRegistries};
use teach_types::script::{FigureDraft, NoScript};
use types::{
    id::MAX_SAFE,
    settings::{Settings, TABLE},
};

pub use self::picture::differences;
use self::{
    story::Story,
    trial::Trial,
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
        if !rehearses && drafts.iter().any(|draft| flaws(draft) == 0) {
            break;
        }
        let trial = Trial::new(settings, rehearses, registries);
        let written = Writer::new(trial, style).write(&story.chapters);
        let is_rehearsed = matches!(written, Ok((_, true)));
        let is_timed = style == Style::Timed;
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
