//! The results page: the progress of the search, the bugs that it has found, and all tests.

use ui::{
    Choice, Icon, Select,
    hooks::{use_is_phone, use_translation},
};
mod bug_card;

use i18n::{Arg, group_digits, key, message};
use lab_protocol::{
    Command,
    view::{Part, Selection, Status, Tests},
};
use yew::prelude::*;

use self::bug_card::BugCard;
use crate::{
    controls::{Note, Paragraph, WorkerButton},
    file::{ProgramButton, ProgramStatus},
    worker::use_worker,
};

#[derive(Properties, PartialEq)]
pub(crate) struct TestResultsProps {
    pub(crate) tests: Tests,
}

#[component]
pub(crate) fn TestResults(props: &TestResultsProps) -> Html {
    let t = use_translation();
    let tests = &props.tests;
    let (done, all) = tests.progress;
    let progress = t.t(message!(
        "tests-progress",
        done = Arg::Count(done.into()),
        all = Arg::Count(all.into())
    ));
    html! {
        <>
            <header class="results__header">
                <div class="results__title">
                    <h1 class="lab__title" tabindex="-1" aria-live="polite" data-testid="lab-title">
                        { t.format_arg(&tests.title) }
                    </h1>
                    <Paragraph class="lab__text" text={tests.subtitle.clone()} />
                </div>
                <div class="results__progress">
                    <progress max={all.to_string()} value={done.to_string()}
                        aria-label={t.t(key!("tests-label"))} />
                    <b data-testid="lab-runs">{ progress }</b>
                    <span>{ t.format_arg(&tests.time_left) }</span>
                </div>
                <WorkerButton button={tests.control.clone()} />
            </header>
            <TestSelection selection={tests.selection.clone()} />
            <ProgramStatus />
            if tests.is_memory_full {
                <Note icon="memory">
                    <b>{ t.t(key!("memory-full")) }</b>{ " " }{ t.t(key!("memory-full-more")) }
                </Note>
            }
            if !tests.earlier.is_empty() {
                <EarlierBugs bugs={tests.earlier.clone()} />
            }
            <ol class="results__bugs">
                for (index, bug) in tests.bugs.iter().enumerate() {
                    <BugCard key={bug.key.as_str()} bug={bug.clone()} is_first={index == 0} />
                }
            </ol>
            for finding in &tests.findings {
                <Paragraph class="lab__text" text={finding.clone()} />
            }
            <section>
                <h2 class="lab__subheading">
                    { t.format_arg(&tests.heading) }{ " " }
                    <span class="lab__remark">{ t.t(key!("all-tests-more")) }</span>
                </h2>
                for note in &tests.notes {
                    <Paragraph class="lab__text" text={note.clone()} />
                }
                <div class="results__parts">
                    for part in &tests.parts {
                        <TestPart key={t.format_arg(&part.status.name)} part={part.clone()} />
                    }
                </div>
            </section>
            <footer class="lab__actions">
                <ProgramButton label={t.t(key!("load"))} />
                <span class="lab__remark">{ t.format_arg(&tests.file) }</span>
            </footer>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct TestSelectionProps {
    selection: Selection,
}

/// Chooses which tests to run.
#[component]
fn TestSelection(props: &TestSelectionProps) -> Html {
    let t = use_translation();
    let worker = use_worker();
    let Selection { options, selected, notes } = &props.selection;
    let options: Vec<Choice> = options
        .iter()
        .enumerate()
        .map(|(index, label)| Choice {
            value: index.to_string().into(),
            label: t.format_arg(label).into(),
        })
        .collect();
    let onchange = Callback::from(move |index: String| {
        worker.send(Command::Select(index.parse().unwrap_or(0)));
    });
    html! {
        <div class="lab__actions">
            <Select label={t.t(key!("select-label"))} test_id="lab-select"
                value={selected.to_string()}
                {options} {onchange} />
            for note in notes {
                <Paragraph class="lab__text" text={note.clone()} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct EarlierBugsProps {
    bugs: Vec<Status>,
}

/// What has become of the bugs of the student's previous build.
#[component]
fn EarlierBugs(props: &EarlierBugsProps) -> Html {
    let t = use_translation();
    html! {
        <section class="lab__card">
            <h2 class="lab__subheading">{ t.t(key!("earlier-title")) }</h2>
            <ul>
                for bug in &props.bugs {
                    <li class="verdict" data-testid="lab-earlier" data-fate={bug.state.to_string()}>
                        <Icon name={bug.icon.to_string()} class="verdict__icon" />
                        <b>{ t.format_arg(&bug.name) }</b>
                        <span class="verdict__summary">{ t.format_arg(&bug.summary) }</span>
                    </li>
                }
            </ul>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct TestPartProps {
    part: Part,
}

/// The tests of one part of the lab. On a phone, a part without failures starts collapsed.
#[component]
fn TestPart(props: &TestPartProps) -> Html {
    let t = use_translation();
    let is_phone = use_is_phone();
    let Part { status, title, needs_attention, tests } = &props.part;
    let tests = tests.iter().map(|test| {
        let name = t.format_arg(&test.status.name);
        let summary_class = if test.icon_suffices { "visually-hidden" } else { "verdict__summary" };
        html! {
            <li class="verdict test-part__test" data-testid="lab-test"
                data-verdict={test.status.state.to_string()}>
                <Icon name={test.status.icon.to_string()} class="verdict__icon" />
                <span>
                    for word in camel_case_words(&name) {
                        { word }<wbr />
                    }
                </span>
                <span class="mono muted">{ group_digits(test.passed.into()) }</span>
                <span class={summary_class}>{ t.format_arg(&test.status.summary) }</span>
            </li>
        }
    });
    html! {
        <details class="test-part" open={*needs_attention || !is_phone}>
            <summary class="verdict test-part__header" data-verdict={status.state.to_string()}>
                <Icon name="chevron" class="test-part__chevron" />
                <b>{ t.format_arg(&status.name) }</b>
                <span class="verdict__name">
                    { title.as_ref().map(|title| t.format_arg(title)) }
                </span>
                <span class="verdict__summary">{ t.format_arg(&status.summary) }</span>
            </summary>
            <ul>{ for tests }</ul>
        </details>
    }
}

/// Splits a test's name where a line may break: `Snapshot`, `Install`, `RPC3D`.
fn camel_case_words(name: &str) -> Vec<String> {
    let letters: Vec<char> = name.chars().collect();
    letters
        .chunk_by(|before, after| !(before.is_lowercase() && after.is_uppercase()))
        .map(String::from_iter)
        .collect()
}
