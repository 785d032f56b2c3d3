//! One bug on the results page.

use i18n::{key, message};
use lab_protocol::view::{Bug, BugTest};
use ui::{Button, Variant, hooks::use_translation};
use yew::prelude::*;

use crate::{
    controls::{FinderLink, Paragraph, RemarkLine},
    source::SourceExcerpt,
    worker::use_worker,
};

#[derive(Properties, PartialEq)]
pub(super) struct BugCardProps {
    pub(super) bug: Bug,
    pub(super) is_first: bool,
}

#[component]
pub(super) fn BugCard(props: &BugCardProps) -> Html {
    let t = use_translation();
    let worker = use_worker();
    let bug = &props.bug;
    let variant = if props.is_first { Variant::Primary } else { Variant::Default };
    html! {
        <li class="lab__card bug-card" data-testid="lab-bug">
            <div class="bug-card__header">
                <h2 class="lab__heading">{ t.format_arg(&bug.title) }</h2>
                <Button {variant} icon="read" test_id="lab-show" onclick={worker.on(bug.open)}>
                    { t.t(key!("bug-open")) }
                </Button>
            </div>
            for quote in &bug.quotes {
                <SourceExcerpt quote={quote.clone()} />
            }
            <Paragraph text={bug.detail.clone()} />
            if let Some(symptom) = bug.symptom.clone() {
                <div><FinderLink {symptom}>{ t.t(key!("bug-checklist")) }</FinderLink></div>
            }
            <div>
                for event in &bug.events {
                    <Paragraph class="lab__remark" text={event.clone()} />
                }
            </div>
            if let Some(title) = &bug.story_title {
                <details class="lab__remark">
                    <summary class="bug-card__more">{ t.format_arg(title) }</summary>
                    for step in &bug.story {
                        <p>{ t.format_arg(step) }</p>
                    }
                </details>
            }
            <Paragraph class="lab__remark bug-card__scope" text={bug.scope.clone()} />
            if let [first, others @ ..] = bug.tests.as_slice() {
                <FailingTest test={first.clone()} />
                if !others.is_empty() {
                    <details class="lab__remark">
                        <summary class="bug-card__more">
                            { t.t(message!("more-tests", count = others.len())) }
                        </summary>
                        for test in others {
                            <FailingTest test={test.clone()} />
                        }
                    </details>
                }
            }
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct FailingTestProps {
    test: BugTest,
}

/// A test that shows the bug, and its failure message.
#[component]
fn FailingTest(props: &FailingTestProps) -> Html {
    let t = use_translation();
    let BugTest { name, summary, reason } = &props.test;
    html! {
        <div>
            <p class="lab__remark"><b>{ name }</b>{ " " }{ t.format_arg(summary) }</p>
            if let Some(remark) = reason {
                <RemarkLine remark={remark.clone()} />
            }
        </div>
    }
}
