//! The view of the choice of tests.

use i18n::Arg;
use lab::Program;
use lab_protocol::view::Selection;

use super::{t, tr};
use crate::state::{Choice, Kit, State, group_tests_by_part};

pub(super) fn selection_view(state: &State, program: &Program) -> Selection {
    let options = Choice::options(program);
    let chosen = state.choices.get(program);
    let label = |choice: &Choice| match choice {
        Choice::Started => t("select-started"),
        Choice::All => t("select-all"),
        Choice::Part(name) => tr("select-part", [("part", name.as_str().into())]),
        Choice::Test(name) => name.as_str().into(),
    };
    let skeleton: Vec<String> = group_tests_by_part(program)
        .into_iter()
        .map(|part| part.name)
        .filter(|name| program.is_skeleton(name))
        .collect();
    let is_skipping = chosen == Choice::Started && !skeleton.is_empty();
    let parts = Arg::join("pair-comma", skeleton);
    let notes = [
        is_skipping.then(|| tr("select-skipped", [("parts", parts)])),
        (state.kit == Some(Kit::Ready)).then(|| t("kit-ready")),
    ];
    Selection {
        selected: options.iter().position(|option| *option == chosen).unwrap_or(0),
        options: options.iter().map(label).collect(),
        notes: notes.into_iter().flatten().collect(),
    }
}
