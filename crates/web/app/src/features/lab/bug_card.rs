//! One bug on the results page.

use i18n::{Arg, key, message};
use lab_protocol::{
    Command,
    view::{Bug, BugTest},
};
use yew::prelude::*;

use super::{
    controls::{Paragraph, RemarkLine, WorkerButton},
    source::SourceExcerpt,
};
use crate::{
    hooks::{use_dispatch, use_translation},
    ui::{Button, Variant},
};

#[derive(Properties, PartialEq)]
pub(super) struct BugCardProps {
    pub(super) bug: Bug,
    pub(super) is_first: bool,
}

#[function_component]
pub(super) fn BugCard(props: &BugCardProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let bug = &props.bug;
    let variant = if props.is_first { Variant::Primary } else { Variant::Default };
    html! {
        <li class="lab__card bug-card" data-testid="lab-bug">
            <div class="bug-card__header">
                <h2 class="lab__heading">{ t.format_arg(&bug.title) }</h2>
                <Button {variant} icon="play" test_id="lab-watch" onclick={dispatch.on(bug.watch)}>
                    { t.t(key!("bug-watch")) }
                </Button>
            </div>
            for quote in &bug.quotes {
                <SourceExcerpt quote={quote.clone()} />
            }
            <Paragraph class="lab__text" text={bug.detail.clone()} />
            for text in &bug.related {
                <Paragraph class="lab__remark" text={text.clone()} />
            }
            <ul>
                for test in &bug.tests {
                    <FailingTest test={test.clone()} />
                }
            </ul>
            if let Some(more) = &bug.more {
                <WorkerButton button={more.clone()} variant={Variant::Quiet} small=true />
            }
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct FailingTestProps {
    test: BugTest,
}

/// A test that fails with the bug, and a button for each schedule on which it does.
#[function_component]
fn FailingTest(props: &FailingTestProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let BugTest { test, name, summary, reason, schedules, more } = &props.test;
    let schedules = schedules.iter().map(|&number| {
        html! {
            <Button small=true class="mono"
                label={t.t(message!("schedule-label", number = Arg::Number(number.into()),
                    test = name.clone()))}
                test_id="lab-schedule" onclick={dispatch.on(Command::Show((*test, number)))}>
                { format!("#{number}") }
            </Button>
        }
    });
    html! {
        <li class="bug-card__test">
            <b>{ name }</b>
            <span class="bug-card__failures">{ t.format_arg(summary) }</span>
            <span class="bug-card__schedules">
                { for schedules }
                if let Some(more) = more {
                    <WorkerButton button={more.clone()} variant={Variant::Quiet} small=true />
                }
            </span>
            if let Some(remark) = reason {
                <div class="bug-card__message"><RemarkLine remark={remark.clone()} /></div>
            }
        </li>
    }
}
