//! *Debug my lab*: the tools for a failing test, the course tests, and the demos of bugs.

use app_logic::{
    Msg, commands,
    features::{bugs::open_demo, lessons::course::CourseMsg},
    text::{injected_bugs, localize},
};
use i18n::key;
use ui::Dialog;
use yew::prelude::*;

use super::catalog::{Entry, Opens, Section};
use crate::hooks::{use_dispatch, use_selector, use_translation};

#[component]
pub(super) fn DebugMyLab() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let finder = Opens::Msg(Msg::Run(commands::FIND_SYMPTOM.command()));
    let lab = use_selector(|page| Opens::Url(page.session.address.lab_url().into()));
    html! {
        <Dialog wide=true class="catalog-dialog" test_id="debug" title={t.t(key!("debug-title"))}
                onclose={dispatch.on(Msg::Close)}>
            <ul class="catalog__list">
                <Entry opens={finder} test_id="finder-open"
                       title={t.t(key!("finder-title"))} detail={t.t(key!("debug-finder"))} />
                <Entry opens={Opens::clone(&lab)} test_id="lab-open"
                       title={t.t(key!("lab-title"))} detail={t.t(key!("debug-lab"))} />
            </ul>
            <CourseTests />
            <BugDemos />
        </Dialog>
    }
}

#[component]
fn CourseTests() -> Html {
    let t = use_translation();
    let tests = use_selector(|page| page.course.all.clone());
    let failure = use_selector(|page| page.lessons.failure.clone());
    let numbered: Vec<_> = tests.iter().enumerate().collect();
    let play = |nth| Opens::Msg(CourseMsg::Play { nth, has_bug: false }.into());
    html! {
        <details class="catalog__more" data-testid="course-tests">
            <summary class="catalog__summary">
                <b>{ t.t(key!("course-title")) }</b>{ " " }
                <span class="muted">{ t.t(key!("course-summary")) }</span>
            </summary>
            for course in numbered.chunk_by(|(_, left), (_, right)| left.course == right.course) {
                <Section title={course[0].1.course.clone()}>
                    for (nth, test) in course {
                        <Entry opens={play(*nth)} title={test.title()}
                               test_id={format!("test-{}", test.name)} />
                    }
                </Section>
            }
            if let Some(reason) = failure.as_ref().as_ref().filter(|_| tests.is_empty()) {
                <p class="lesson__error" role="alert">{ localize(&t, reason) }</p>
            }
        </details>
    }
}

#[component]
fn BugDemos() -> Html {
    let t = use_translation();
    let chapters = injected_bugs::CHAPTERS.iter().map(|(heading, bugs)| {
        html! {
            <Section title={t.t(*heading)}>
                for bug in *bugs {
                    <Entry opens={Opens::Msg(open_demo(bug))} test_id={format!("bug-{bug}")}
                           title={t.translate(&injected_bugs::title(bug))} />
                }
            </Section>
        }
    });
    html! {
        <details class="catalog__more" data-testid="injected-bugs">
            <summary class="catalog__summary">
                <b>{ t.t(key!("debug-bugs")) }</b>{ " " }
                <span class="muted">{ t.t(key!("debug-bugs-summary")) }</span>
            </summary>
            { for chapters }
        </details>
    }
}
