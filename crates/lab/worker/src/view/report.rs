//! The frame around the findings of one run: its title, and the links to other runs.

use i18n::{Arg, Message, key, message};
use lab::{Bug, RunResult};
use lab_protocol::{Command, report::Report, view::Button};

use super::{count_arg, new_button, search, t};
use crate::state::{ShownRun, State, schedule_id};

pub(super) fn report_view(state: &State, shown: &ShownRun) -> Report {
    let title = match &shown.finished {
        Some(finished) => title(&finished.result),
        None => state.find_bug(shown.schedule).map_or(message!("run-next"), Bug::title),
    };
    let search = match &state.build {
        Some(build) if !shown.is_from_file => vec![
            search::search_title(&build.search).into(),
            search::describe_remaining_time(&build.search),
        ],
        _ => Vec::new(),
    };
    let number = Arg::Number(shown.schedule.number.into());
    Report {
        label: t(message!("run-of", test = shown.test.as_str(), number)),
        title: title.into(),
        search,
        buttons: other_runs(state),
        offers_reload: !shown.is_from_file && state.kit.is_none(),
        findings: shown.finished.as_ref().map(|finished| finished.findings.clone()),
    }
}

fn title(result: &RunResult) -> Message {
    match &result.cause {
        Some(cause) => cause.headline(result.reason.as_deref()),
        None if result.has_passed => message!("run-passed"),
        None => message!("run-plain"),
    }
}

fn other_runs(state: &State) -> Vec<Button> {
    let mut buttons = Vec::new();
    if let Some((length, schedule)) = state.shorter_run() {
        let time = search::format_short_duration(length.ms);
        let label = t(message!("run-shorter", time, count = count_arg(length.faults)));
        let show = Command::Show(schedule_id(schedule));
        buttons.push(new_button("lab-shorter", "earlier", label, show));
    }
    if state.next_failed_run().is_some() {
        buttons.push(new_button("lab-next", "step", t(key!("run-next")), Command::Next));
    }
    buttons
}
