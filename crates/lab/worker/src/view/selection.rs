//! The view of the choice of tests.

use i18n::{Arg, key, message};
use lab::Program;
use lab_protocol::view::Selection;

use super::t;
use crate::state::{Choice, Kit, State, group_tests_by_part};

pub(super) fn selection_view(state: &State, program: &Program) -> Selection {
    let options = Choice::options(program);
    let chosen = state.choices.get(program);
    let label = |choice: &Choice| match choice {
        Choice::Started => t(key!("select-started")),
        Choice::All => t(key!("select-all")),
        Choice::Part(name) => t(message!("select-part", part = name.as_str())),
        Choice::Test(name) => name.as_str().into(),
    };
    let skeleton: Vec<String> = group_tests_by_part(program)
        .into_iter()
        .map(|part| part.name)
        .filter(|name| program.is_skeleton(name))
        .collect();
    let is_skipping = chosen == Choice::Started && !skeleton.is_empty();
    let parts = Arg::join(key!("pair-comma"), skeleton);
    let notes = [
        is_skipping.then(|| t(message!("select-skipped", parts))),
        (state.kit == Some(Kit::Ready)).then(|| t(key!("kit-ready"))),
    ];
    Selection {
        selected: options.iter().position(|option| *option == chosen).unwrap_or(0),
        options: options.iter().map(label).collect(),
        notes: notes.into_iter().flatten().collect(),
    }
}
