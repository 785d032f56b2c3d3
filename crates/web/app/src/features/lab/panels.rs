//! The panels beside the card of a run.

use std::cmp::Ordering;

use app_logic::{
    features::lab::LabMsg,
    text::format::{format_seconds, truncate},
};
use i18n::{key, message};
use lab_protocol::{
    Command,
    view::{Fields, Output, Panel, Story},
};
use yew::prelude::*;

use super::{
    controls::Busy,
    file::ProgramButton,
    listing::ListingPanel,
    steps::Steps,
    tinykv::{ClientPanel, DiskPanel},
};
use crate::{
    features::lessons::RichText,
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, CopyButton, is_checked},
};

/// Maximum number of characters that are shown of a log entry's command.
const MAX_COMMAND_CHARS: usize = 7;

/// A key that lets a panel keep its focus and scroll position when other panels appear.
pub(super) const fn panel_key(panel: &Panel) -> &'static str {
    match panel {
        Panel::Client(_) => "client",
        Panel::Disk(_) => "disk",
        Panel::Fields(_) => "fields",
        Panel::Listing(_) => "listing",
        Panel::Faults(_) => "faults",
        Panel::Output(_) => "output",
        Panel::Reload => "reload",
        Panel::Save => "save",
        Panel::Story(_) => "story",
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct DetailPanelProps {
    pub(super) panel: Panel,
    /// The time on the stage.
    pub(super) now_us: Option<u64>,
}

#[function_component]
pub(super) fn DetailPanel(props: &DetailPanelProps) -> Html {
    let t = use_translation();
    match props.panel.clone() {
        Panel::Client(client) => html! { <ClientPanel {client} /> },
        Panel::Disk(disk) => html! { <DiskPanel key={disk.store} disk={disk.clone()} /> },
        Panel::Fields(fields) => html! { <FieldsPanel {fields} now_us={props.now_us} /> },
        Panel::Listing(listing) => html! { <ListingPanel {listing} /> },
        Panel::Output(output) => html! { <OutputPanel {output} /> },
        Panel::Save => html! { <SavePanel /> },
        Panel::Story(story) => html! { <StoryPanel {story} /> },
        Panel::Faults(steps) => html! {
            <section class="lab-panel" data-testid="lab-faults">
                <h2 class="lab__subheading">{ t.t(key!("faults-title")) }</h2>
                <Steps {steps} />
            </section>
        },
        Panel::Reload => html! {
            <section class="lab-panel">
                <p>
                    <b>{ t.t(key!("fixed")) }</b>{ " " }<RichText text={t.t(key!("fixed-more"))} />
                </p>
                <ProgramButton label={t.t(key!("load"))} />
            </section>
        },
    }
}

#[derive(Properties, PartialEq)]
struct StoryPanelProps {
    story: Story,
}

/// The shortest sequence of events that still shows the bug.
#[function_component]
fn StoryPanel(props: &StoryPanelProps) -> Html {
    let t = use_translation();
    let story = &props.story;
    let text: String = story.text.iter().map(|line| t.format_arg(line) + "\n").collect();
    html! {
        <section class="lab-panel" data-testid="lab-story">
            <h2 class="lab__subheading">{ t.format_arg(&story.title) }</h2>
            <Steps steps={story.steps.clone()} test_id="lab-story-step" />
            <CopyButton small=true test_id="lab-story-copy" label={t.t(key!("story-copy"))}
                {text} />
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct FieldsPanelProps {
    fields: Fields,
    now_us: Option<u64>,
}

/// The fields of the selected server, under the student's own names.
#[function_component]
fn FieldsPanel(props: &FieldsPanelProps) -> Html {
    let t = use_translation();
    let Fields { server, fields, entries } = &props.fields;
    html! {
        <section class="lab-panel" data-testid="lab-fields" data-server={server.to_string()}>
            <h2 class="lab__subheading">
                { t.t(message!("fields-title", server = format!("S{server}"))) }
            </h2>
            <table class="lab-panel__table">
                <thead class="visually-hidden">
                    <tr>
                        for column in [
                            key!("fields-name"),
                            key!("fields-value"),
                            key!("fields-line"),
                            key!("fields-since"),
                        ] {
                            <th scope="col">{ t.t(column) }</th>
                        }
                    </tr>
                </thead>
                <tbody>
                    for field in fields {
                        <tr class={
                            (Some(field.since_us) == props.now_us).then_some("lab-panel__now")
                        }>
                            <th scope="row">{ &field.name }</th>
                            <td><b>{ &field.value }</b></td>
                            <td>{ field.location.clone() }</td>
                            <td><time>{ format_seconds(field.since_us) }</time></td>
                        </tr>
                    }
                </tbody>
            </table>
            if !entries.is_empty() {
                <ol class="lab-panel__entries" data-testid="lab-entries"
                    aria-label={t.t(key!("fields-entries"))}>
                    for (position, command) in entries {
                        <li title={command.clone()}>
                            <span>{ position }</span><b>{ truncate(command, MAX_COMMAND_CHARS) }</b>
                        </li>
                    }
                </ol>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct OutputPanelProps {
    output: Output,
}

/// What the student's program has printed.
#[function_component]
fn OutputPanel(props: &OutputPanelProps) -> Html {
    let t = use_translation();
    let Output { us: now_us, lines } = &props.output;
    let title = match now_us {
        Some(us) => t.t(message!("output-at", time = format_seconds(*us))),
        None => t.t(key!("output-title")),
    };
    let line_class = |us: &u64| match us.cmp(now_us.as_ref()?) {
        Ordering::Less => None,
        Ordering::Equal => Some("lab-panel__now"),
        Ordering::Greater => Some("muted"),
    };
    html! {
        <section class="lab-panel" data-testid="lab-output">
            <h2 class="lab__subheading">{ title }</h2>
            { match lines.as_deref() {
                None => html! { <Busy text={t.t(key!("run-again"))} /> },
                Some([]) => html! { <p class="lab__text">{ t.t(key!("output-none")) }</p> },
                Some(lines) => html! {
                    <ol class="lab-panel__output">
                        for (us, text) in lines {
                            <li class={line_class(us)}>
                                <time>{ format_seconds(*us) }</time>{ text }
                            </li>
                        }
                    </ol>
                },
            } }
        </section>
    }
}

#[function_component]
fn SavePanel() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let with_output = *use_selector(|page| page.lab.saves_output);
    html! {
        <section class="lab-panel">
            <div class="lab__actions">
                <Button icon="download" test_id="lab-save"
                    onclick={dispatch.on(Command::Save { with_output })}>
                    { t.t(key!("save")) }
                </Button>
                <label>
                    <input type="checkbox" data-testid="lab-save-output" checked={with_output}
                        onchange={dispatch.callback(|event| {
                            LabMsg::SaveOutput(is_checked(&event))
                        })} />
                    { " " }{ t.t(key!("save-output")) }
                </label>
            </div>
            <p class="lab__remark">{ t.t(key!("save-more")) }</p>
        </section>
    }
}
