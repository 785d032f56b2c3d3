//! What surrounds the events of a report: faults, the program's output, and saving the run.

use i18n::{format::format_seconds, key, message};
use lab_protocol::{
    Command,
    report::{ReportEvent, Story, TimedText},
};
use ui::{Button, CopyButton, hooks::use_translation, is_checked};
use yew::prelude::*;

use crate::worker::use_worker;

#[derive(Properties, PartialEq)]
pub(super) struct StoryPanelProps {
    pub(super) story: Story,
    /// The first line of the copied text.
    pub(super) label: AttrValue,
    /// The time of the selected event.
    pub(super) now_us: u64,
}

/// The steps of a generated run.
#[component]
pub(super) fn StoryPanel(StoryPanelProps { story, label, now_us }: &StoryPanelProps) -> Html {
    let t = use_translation();
    let lines: String = story.text.iter().map(|line| t.format_arg(line) + "\n").collect();
    html! {
        <section class="lab-panel" data-testid="lab-story">
            <h2 class="lab__subheading">{ t.format_arg(&story.title) }</h2>
            <TimedList lines={story.steps.clone()} now_us={*now_us} />
            <CopyButton small=true test_id="lab-story-copy" label={t.t(key!("story-copy"))}
                text={format!("{label}\n{lines}")} />
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct EventContextProps {
    pub(super) event: ReportEvent,
    pub(super) shows_faults: bool,
}

/// The faults before an event, and what the student's program printed around it.
#[component]
pub(super) fn EventContext(EventContextProps { event, shows_faults }: &EventContextProps) -> Html {
    let t = use_translation();
    html! {
        <>
            if *shows_faults && !event.faults.is_empty() {
                <section class="lab-panel" data-testid="lab-faults">
                    <h2 class="lab__subheading">{ t.t(key!("faults-title")) }</h2>
                    <TimedList lines={event.faults.clone()} now_us={event.us} />
                </section>
            }
            if !event.output.is_empty() {
                <section class="lab-panel" data-testid="lab-output">
                    <h2 class="lab__subheading">
                        { t.t(message!("output-at", time = format_seconds(event.us))) }
                    </h2>
                    <div class="mono">
                        <TimedList lines={event.output.clone()} now_us={event.us} />
                    </div>
                </section>
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct TimedListProps {
    lines: Vec<TimedText>,
    /// Later lines are dimmed.
    now_us: u64,
}

#[component]
fn TimedList(props: &TimedListProps) -> Html {
    let t = use_translation();
    html! {
        <ol class="lab-panel__lines">
            for line in &props.lines {
                <li class={(line.us > props.now_us).then_some("muted")}>
                    <time>{ format_seconds(line.us) }</time>{ t.format_arg(&line.text) }
                </li>
            }
        </ol>
    }
}

#[component]
pub(super) fn SaveButton() -> Html {
    let t = use_translation();
    let worker = use_worker();
    let with_output = use_state(|| false);
    let onchange = use_callback(with_output.setter(), |event: Event, with_output| {
        with_output.set(is_checked(&event));
    });
    html! {
        <div class="lab__actions report__save">
            <Button icon="download" test_id="lab-save"
                onclick={worker.on(Command::Save { with_output: *with_output })}>
                { t.t(key!("save")) }
            </Button>
            <label>
                <input type="checkbox" checked={*with_output} {onchange} />
                { " " }{ t.t(key!("save-output")) }
            </label>
        </div>
    }
}
