//! The runs that the user can watch: scenarios, course tests and injected bugs.

use app_logic::{Msg, commands, features::bugs::injected_bugs, features::playback::PastMsg};
use protocol::{BUILT_IN_SCENARIOS, OtherRun};
use yew::prelude::*;

use super::lesson_list::{Link, Section};
use crate::{
    features::{commands::CommandButton, settings::OpenFile},
    hooks::{use_dispatch, use_selector, use_translation},
    ui::Dialog,
};

#[function_component]
pub(super) fn ScenarioList() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let scenarios = BUILT_IN_SCENARIOS.into_iter().map(|id| {
        html! {
            <li>
                <button type="button" class="catalog__item" data-testid={format!("scenario-{id}")}
                    onclick={dispatch.on(PastMsg::Open(OtherRun::BuiltIn(id.to_owned())))}>
                    <b class="catalog__title">{ t.t(&format!("scenario-{id}")) }</b>
                    <span class="catalog__detail">{ t.t(&format!("scenario-{id}-summary")) }</span>
                </button>
            </li>
        }
    });
    html! {
        <Dialog wide=true class="catalog-dialog" test_id="scenarios" title={t.t("scenarios-title")}
            onclose={dispatch.on(Msg::Close)}>
            <ul class="catalog__list">{ for scenarios }</ul>
            <CourseTests />
            <InjectedBugs />
            <div class="catalog__actions">
                <CommandButton command={commands::FIND_SYMPTOM.command()} />
                <OpenFile />
            </div>
        </Dialog>
    }
}

#[function_component]
fn CourseTests() -> Html {
    let t = use_translation();
    let setup = use_selector(|model| model.session.setup.clone());
    let tests = use_selector(|model| model.course.all.clone());
    let failure = use_selector(|model| model.lessons.failure.clone());
    html! {
        <details class="catalog__more" data-testid="course-tests">
            <summary class="catalog__summary">
                <b>{ t.t("course-title") }</b>{ " " }
                <span class="muted">{ t.t("course-summary") }</span>
            </summary>
            { for tests.chunk_by(|left, right| left.course == right.course).map(|course| html! {
                <Section title={course[0].course.clone()}>
                    { for course.iter().map(|test| html! {
                        <Link href={setup.test_url(&test.name)} title={test.title()} />
                    }) }
                </Section>
            }) }
            if let Some(reason) = failure.as_ref().as_ref().filter(|_| tests.is_empty()) {
                <p class="lesson__error" role="alert">{ reason }</p>
            }
        </details>
    }
}

#[function_component]
fn InjectedBugs() -> Html {
    let t = use_translation();
    let page_url = use_selector(|model| model.session.setup.lesson_url(None));
    html! {
        <details class="catalog__more" data-testid="injected-bugs">
            <summary class="catalog__summary">
                <b>{ t.t("scenarios-bugs") }</b>{ " " }
                <span class="muted">{ t.t("scenarios-bugs-summary") }</span>
            </summary>
            { for injected_bugs::CHAPTERS.iter().map(|(heading, bugs)| html! {
                <Section title={t.t(heading)}>
                    { for bugs.iter().map(|bug| html! {
                        <Link href={format!("{page_url}&bug={bug}")}
                            title={t.translate(&injected_bugs::title(bug))} />
                    }) }
                </Section>
            }) }
        </details>
    }
}
