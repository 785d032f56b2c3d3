//! The start page: how to build a program, and an example of a bug that the lab finds.

use i18n::{Key, key};
use lab_protocol::{
    Command,
    view::{EXAMPLE_STEPS, ExampleStep, Quote, SourceLine},
};
use ui::{Button, CopyButton, RichText, Variant, browser, hooks::use_translation};
use yew::prelude::*;

use crate::{
    controls::FinderLink,
    file::{ProgramButton, ProgramStatus},
    source::SourceExcerpt,
    worker::use_worker,
};

const BUILD_COMMAND: &str = "go run raftkit.go -watch";

/// A common build error, and the keys of its help text.
struct BuildError {
    on_windows: &'static str,
    elsewhere: &'static str,
    help: Key,
    details: Key,
}

const OLD_GO_ERROR: &str = "raftkit needs Go 1.27 or newer, and this is go1.21.6";
const NO_RAFT_ERROR: &str = "found no Raft";

const BUILD_ERRORS: [BuildError; 4] = [
    BuildError {
        on_windows: "'go' is not recognized",
        elsewhere: "go: command not found",
        help: key!("help-no-go"),
        details: key!("help-no-go-more"),
    },
    BuildError {
        on_windows: OLD_GO_ERROR,
        elsewhere: OLD_GO_ERROR,
        help: key!("help-old-go"),
        details: key!("help-old-go-more"),
    },
    BuildError {
        on_windows: r"raft\raft.go:214:5: undefined: rf.resetTimer",
        elsewhere: "raft/raft.go:214:5: undefined: rf.resetTimer",
        help: key!("help-compile"),
        details: key!("help-compile-more"),
    },
    BuildError {
        on_windows: NO_RAFT_ERROR,
        elsewhere: NO_RAFT_ERROR,
        help: key!("help-folder"),
        details: key!("help-folder-more"),
    },
];

#[component]
pub(crate) fn StartPage() -> Html {
    let t = use_translation();
    html! {
        <>
            <header>
                <h1 class="lab__title" tabindex="-1">{ t.t(key!("start-title")) }</h1>
                <p class="lab__text">{ t.t(key!("start-intro")) }</p>
                <p class="lab__text">
                    { t.t(key!("start-failing")) }{ " " }
                    <FinderLink>{ t.t(key!("start-finder")) }</FinderLink>
                </p>
            </header>
            <div class="lab__columns">
                <div><SetupSteps /><BuildErrors /></div>
                <Example />
            </div>
        </>
    }
}

/// Replaces the setup steps once the student has completed them.
#[component]
pub(crate) fn FirstBuild() -> Html {
    let t = use_translation();
    html! {
        <>
            <h1 class="lab__title" tabindex="-1">{ t.t(key!("start-title")) }</h1>
            <section class="lab__card">
                <ProgramStatus />
                <p class="lab__text">{ t.t(key!("kit-first-build")) }</p>
                <ManualOpen />
            </section>
        </>
    }
}

#[component]
fn SetupSteps() -> Html {
    let t = use_translation();
    let worker = use_worker();
    html! {
        <ol class="lab__card setup">
            <li class="setup__step">
                <h2 class="setup__title"><RichText text={t.t(key!("start-save"))} /></h2>
                <Button variant={Variant::Primary} icon="download" test_id="lab-kit"
                    onclick={worker.on(Command::DownloadKit)}>
                    { t.t(key!("start-download")) }
                </Button>
            </li>
            <li class="setup__step">
                <h2 class="setup__title"><RichText text={t.t(key!("start-run"))} /></h2>
                <div class="setup__command">
                    <code>{ BUILD_COMMAND }</code>
                    <CopyButton small=true test_id="lab-copy" text={BUILD_COMMAND} />
                </div>
                for hint in [key!("start-run-more"), key!("start-run-tinykv")] {
                    <p class="lab__text"><RichText text={t.t(hint)} /></p>
                }
            </li>
            <li class="setup__step">
                <h2 class="setup__title"><RichText text={t.t(key!("start-bring"))} /></h2>
                <p class="lab__text">{ t.t(key!("start-bring-more")) }</p>
                <ProgramStatus />
                <ManualOpen />
                <p class="lab__text">{ t.t(key!("start-private")) }</p>
            </li>
        </ol>
    }
}

/// Opens a build without a connection to the kit.
#[component]
fn ManualOpen() -> Html {
    let t = use_translation();
    html! {
        <>
            <p class="lab__text"><RichText text={t.t(key!("start-manual"))} /></p>
            <div class="setup__drop-zone">
                <ProgramButton label={t.t(key!("start-choose"))} />
                { t.t(key!("start-drop")) }
            </div>
        </>
    }
}

#[component]
fn BuildErrors() -> Html {
    let t = use_translation();
    let is_windows =
        browser::window().navigator().platform().is_ok_and(|name| name.starts_with("Win"));
    html! {
        <details class="build-errors" data-testid="lab-help">
            <summary>{ t.t(key!("help-title")) }</summary>
            <dl>
                for BuildError { on_windows, elsewhere, help, details } in BUILD_ERRORS {
                    <dt><code>{ if is_windows { on_windows } else { elsewhere } }</code></dt>
                    <dd>
                        <b>{ t.t(help) }</b>{ " " }
                        <RichText text={t.t(details)} />{ " " }
                        if help == "help-no-go" {
                            <a href="https://go.dev/dl/" target="_blank" rel="noopener">
                                { "go.dev/dl" }
                            </a>
                        }
                    </dd>
                }
            </dl>
        </details>
    }
}

#[component]
fn Example() -> Html {
    let t = use_translation();
    let worker = use_worker();
    html! {
        <aside class="lab__card lab-example" aria-label={t.t(key!("example-label"))}>
            <p class="lab__remark">{ t.t(key!("example-label")) }</p>
            <h2 class="lab__heading">{ t.t(key!("example-title")) }</h2>
            <ol class="steps">
                for step in &EXAMPLE_STEPS {
                    <li class={classes!(
                        "steps__step",
                        (!is_faulty(step)).then_some("steps__step--proof"),
                    )}>
                        <p class="steps__header">
                            <b>{ t.t(step.title) }</b><time>{ step.at }</time>
                        </p>
                        <SourceExcerpt quote={quote(step)} />
                    </li>
                }
            </ol>
            <p class="lab__remark">{ t.t(key!("run-passes")) }</p>
            <div class="lab__actions">
                <Button icon="read" test_id="lab-example" onclick={worker.on(Command::Example)}>
                    { t.t(key!("bug-open")) }
                </Button>
            </div>
        </aside>
    }
}

/// Whether this step of the example clears the vote, as opposed to casting one.
const fn is_faulty(step: &ExampleStep) -> bool {
    step.line != EXAMPLE_STEPS[0].line
}

fn quote(step: &ExampleStep) -> Quote {
    Quote {
        location: Some(format!("raft.go:{}", step.line)),
        label: step.function.into(),
        lines: vec![SourceLine {
            number: step.line,
            text: step.code.to_owned(),
            is_marked: is_faulty(step),
        }],
    }
}
