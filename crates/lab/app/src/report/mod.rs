//! The report of one run: its numbered events, and the servers' state after the selected one.

mod events;
mod evidence;
mod messages;
mod panels;
mod servers;

use i18n::key;
use lab_protocol::{
    Command,
    report::{Findings, Report},
};
use ui::{Button, RichText, hooks::use_translation};
use yew::prelude::*;

use self::{
    events::EventList,
    messages::MessageTable,
    panels::{EventContext, SaveButton, StoryPanel},
    servers::ServerTables,
};
use crate::{
    controls::{Busy, Note, Paragraph, RemarkLine, WorkerButton},
    file::{ProgramButton, ProgramStatus},
    source::SourceExcerpt,
    worker::use_worker,
};

#[derive(Properties, PartialEq)]
pub(crate) struct ReportPageProps {
    pub(crate) report: Report,
}

#[component]
pub(crate) fn ReportPage(ReportPageProps { report }: &ReportPageProps) -> Html {
    let t = use_translation();
    let worker = use_worker();
    html! {
        <article class="report" data-testid="lab-report">
            <div class="lab__actions">
                <Button icon="earlier" test_id="lab-back" onclick={worker.on(Command::Back)}>
                    { t.t(key!("run-back")) }
                </Button>
                for button in &report.buttons {
                    <WorkerButton button={button.clone()} />
                }
                for text in &report.search {
                    <span class="lab__text">{ t.format_arg(text) }</span>
                }
                if report.findings.is_some() {
                    <SaveButton />
                }
            </div>
            <ProgramStatus />
            <header class="report__header">
                <h1 class="report__title" tabindex="-1">{ t.format_arg(&report.title) }</h1>
                <Paragraph class="lab__text" text={report.label.clone()} />
            </header>
            if let Some(findings) = &report.findings {
                <ReportBody findings={findings.clone()} label={t.format_arg(&report.label)} />
                <p class="lab__remark">{ t.t(key!("save-more")) }</p>
            } else {
                <Busy text={t.t(key!("run-again"))} />
            }
            if report.offers_reload {
                <footer class="lab__actions">
                    <ProgramButton label={t.t(key!("load"))} />
                    <b>{ t.t(key!("fixed")) }</b>{ t.t(key!("fixed-more")) }
                </footer>
            }
        </article>
    }
}

#[derive(Properties, PartialEq)]
struct ReportBodyProps {
    findings: Findings,
    /// The test and the schedule.
    label: AttrValue,
}

#[component]
fn ReportBody(ReportBodyProps { findings, label }: &ReportBodyProps) -> Html {
    let t = use_translation();
    let selected = use_state_eq(|| findings.initial_event);
    // A dropped file can replace the run.
    use_effect_with((findings.clone(), selected.setter()), |(findings, selected)| {
        selected.set(findings.initial_event);
    });
    let onselect = use_callback(selected.setter(), |index, selected| selected.set(index));
    let event = findings.events.get(*selected);
    let messages = findings.messages.clone().map(|messages| html! { <MessageTable {messages} /> });
    // An event that shows the failure at a line says more than the messages.
    let has_proof = findings.events.iter().any(|event| event.is_proof);
    let (above, below) = if has_proof { (None, messages) } else { (messages, None) };
    html! {
        <>
            <div class="report__summary">
                <Paragraph text={findings.end.clone()} />
                <Paragraph text={findings.advice.clone()} />
                if let Some(remark) = &findings.outcome {
                    <RemarkLine remark={remark.clone()} />
                }
            </div>
            { above }
            <div class="report__columns">
                <section class="lab__card">
                    <h2 class="lab__subheading">{ t.format_arg(&findings.heading) }</h2>
                    <EventList events={findings.events.clone()} selected={*selected} {onselect} />
                    if let Some(quote) = &findings.quote {
                        <SourceExcerpt quote={quote.clone()} />
                    }
                    for note in &findings.notes {
                        <Note icon="info"><RichText text={t.format_arg(note)} /></Note>
                    }
                </section>
                if let Some(event) = event {
                    <div class="lab__card report__state">
                        if !event.groups.is_empty() {
                            <ServerTables number={*selected + 1} groups={event.groups.clone()} />
                        }
                        if let Some(story) = &findings.story {
                            <StoryPanel story={story.clone()} {label} now_us={event.us} />
                        }
                        <EventContext event={event.clone()}
                            shows_faults={findings.story.is_none()} />
                    </div>
                }
            </div>
            { below }
        </>
    }
}
