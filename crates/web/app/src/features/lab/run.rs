//! One run: a card with the steps that lead to the bug, and panels with details.

use app_logic::features::lab::LabMsg;
use i18n::key;
use lab_protocol::{
    Command,
    view::{Card, Run, RunKind},
};
use yew::prelude::*;

use super::{
    controls::{Note, Paragraph, RemarkLine, WorkerButton},
    evidence::UnsavedState,
    file::ProgramStatus,
    panels::{DetailPanel, panel_key},
    source::SourceExcerpt,
    steps::Steps,
};
use crate::{
    features::lessons::RichText,
    hooks::{use_dispatch, use_translation},
    ui::{Button, Variant},
};

#[derive(Properties, PartialEq)]
pub(super) struct RunPageProps {
    pub(super) run: Run,
}

#[function_component]
pub(super) fn RunPage(props: &RunPageProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let run = &props.run;
    let back = if run.kind == RunKind::Lesson { key!("start-title") } else { key!("run-back") };
    html! {
        <>
            <div class="lab__actions">
                <Button icon="earlier" test_id="lab-back" onclick={dispatch.on(Command::Back)}>
                    { t.t(back) }
                </Button>
                for text in &run.search {
                    <span class="lab__text">{ t.format_arg(text) }</span>
                }
            </div>
            <ProgramStatus />
            <div class="lab__columns">
                <RunCard card={run.card.clone()} kind={run.kind} />
                <div class="lab__panels">
                    for panel in &run.panels {
                        <DetailPanel key={panel_key(panel)} panel={panel.clone()}
                            now_us={run.now_us} />
                    }
                </div>
            </div>
            if !run.unsaved.is_empty() {
                <UnsavedState servers={run.unsaved.clone()} />
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct RunCardProps {
    card: Card,
    kind: RunKind,
}

#[function_component]
fn RunCard(props: &RunCardProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let card = &props.card;
    let test_id = match props.kind {
        RunKind::Test => "lab-run",
        RunKind::Servers => "lab-live",
        RunKind::Lesson => "lab-lesson",
    };
    html! {
        <section class="lab__card run-card" data-testid={test_id}
            aria-label={(props.kind == RunKind::Test).then(|| t.t(key!("run-card-label")))}>
            <div class={classes!("run-card__header", card.tone.as_ref().map(ToString::to_string))}>
                <Paragraph class="lab__text" text={card.label.clone()} />
                <h1 class="lab__heading" tabindex="-1">{ t.format_arg(&card.title) }</h1>
            </div>
            if let Some(quote) = &card.quote {
                <div data-testid="lab-guilty-line"><SourceExcerpt quote={quote.clone()} /></div>
            }
            <Paragraph text={card.advice.clone()} />
            if let Some(remark) = &card.ending {
                <RemarkLine remark={remark.clone()} />
            }
            <div class="lab__actions">
                if card.can_play {
                    <Button variant={Variant::Primary} icon="play" test_id="lab-play"
                        onclick={dispatch.on(LabMsg::Play)}>
                        { t.t(key!("bug-watch")) }
                    </Button>
                }
                for button in &card.buttons {
                    <WorkerButton button={button.clone()} />
                }
            </div>
            if card.is_taken_over {
                <Note icon="info" test_id="lab-by-hand">{ t.t(key!("hand-since")) }</Note>
            }
            if !card.steps.is_empty() {
                <Steps steps={card.steps.clone()} test_id="lab-moment" is_numbered=true />
            }
            for note in &card.notes {
                <Note icon="info"><RichText text={t.format_arg(note)} /></Note>
            }
        </section>
    }
}
