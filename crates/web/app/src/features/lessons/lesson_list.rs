//! The dialog that lists the lessons, the challenges and the tools for instructors.

use app_logic::{
    Msg,
    features::challenges::{challenge_url, shows_challenge},
    text::localize,
};
use protocol::lesson::{Entry, Index, Path};
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Dialog, Tab, Tabs},
};

const LESSONS_TAB: &str = "lessons";
const CHALLENGES_TAB: &str = "challenges";
const INSTRUCTORS_TAB: &str = "instructors";
const PANEL_ID: &str = "lessons-panel";

#[function_component]
pub(super) fn LessonList() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let index = use_selector(|model| model.lessons.index.clone());
    let failure = use_selector(|model| model.lessons.failure.clone());
    let is_in_challenge = *use_selector(shows_challenge);
    let selected =
        use_state(|| AttrValue::from(if is_in_challenge { CHALLENGES_TAB } else { LESSONS_TAB }));
    let tabs = vec![
        Tab { id: LESSONS_TAB.into(), label: t.t("lessons-title").into() },
        Tab { id: CHALLENGES_TAB.into(), label: t.t("lessons-challenges").into() },
        Tab { id: INSTRUCTORS_TAB.into(), label: t.t("lessons-instructors").into() },
    ];
    let onselect = use_callback(selected.setter(), |id, selected| selected.set(id));

    let content = match (selected.as_str(), &*index, &*failure) {
        (INSTRUCTORS_TAB, ..) => html! { <InstructorLinks /> },
        (CHALLENGES_TAB, Some(index), _) => html! { <Challenges index={index.clone()} /> },
        (_, Some(index), _) => html! { <Lessons index={index.clone()} /> },
        (_, None, Some(reason)) => html! {
            <p class="lesson__error" role="alert">
                { t.tr("lesson-failed", [("reason", reason.clone().into())]) }
            </p>
        },
        (_, None, None) => html! { <p class="muted">{ t.t("lesson-loading") }</p> },
    };
    html! {
        <Dialog wide=true class="catalog-dialog catalog-dialog--tabs" test_id="lessons"
            title={t.t("lessons-title")} onclose={dispatch.on(Msg::Close)}>
            <Tabs label={t.t("lessons-title")} {tabs} selected={(*selected).clone()} {onselect}
                controls={PANEL_ID} />
            <div id={PANEL_ID} class="catalog-dialog__panel" role="tabpanel"
                aria-labelledby={format!("tab-{}", *selected)}>
                { content }
            </div>
        </Dialog>
    }
}

#[derive(Properties, PartialEq)]
struct IndexProps {
    index: Index,
}

#[function_component]
fn Lessons(IndexProps { index }: &IndexProps) -> Html {
    let t = use_translation();
    let setup = use_selector(|model| model.session.setup.clone());
    let minutes = |minutes: u64| t.tr("lesson-minutes", [("minutes", minutes.to_string().into())]);
    let lesson = |lesson: &Entry| {
        html! {
            <Link href={setup.lesson_url(Some(&lesson.id))}
                test_id={format!("lesson-{}", lesson.id)}
                title={localize(&t, &lesson.title)}
                detail={localize(&t, &lesson.reading)} note={minutes(lesson.minutes)}
                is_current={setup.lesson.as_ref() == Some(&lesson.id)} />
        }
    };
    let path = |(position, path): (usize, &Path)| {
        Some(html! {
            <Link href={setup.lesson_url_on_path(path.lessons.first()?, Some(position))}
                title={localize(&t, &path.audience)}
                note={t.tr("lessons-count", [("count", path.lessons.len().into())])} />
        })
    };
    html! {
        <>
            <Section title={t.t("lessons-paths")}>
                { for index.paths.iter().enumerate().filter_map(path) }
            </Section>
            for chapter in &index.chapters {
                <Section title={localize(&t, &chapter.title)}>
                    { for chapter.lessons.iter().map(lesson) }
                </Section>
            }
            <Section title={t.t("lab-title")}>
                <Link href={format!("{}&lab=lesson", setup.lesson_url(None))}
                    title={t.t("lessons-find")} detail={t.t("lessons-find-more")}
                    note={minutes(5)} />
            </Section>
        </>
    }
}

#[function_component]
fn Challenges(IndexProps { index }: &IndexProps) -> Html {
    let t = use_translation();
    let setup = use_selector(|model| model.session.setup.clone());
    html! {
        <Section title={t.t("challenges-title")}>
            for challenge in &index.challenges {
                <Link href={challenge_url(&setup, &challenge.id)}
                    test_id={format!("challenge-{}", challenge.id)}
                    title={localize(&t, &challenge.title)}
                    note={t.tr("challenges-moves", [("count", challenge.moves.into())])} />
            }
        </Section>
    }
}

#[function_component]
fn InstructorLinks() -> Html {
    let t = use_translation();
    let link = |key: &'static str, href: &'static str| {
        html! {
            <Link {href} test_id={key} title={t.t(key)} detail={t.t(&format!("{key}-more"))} />
        }
    };
    html! {
        <>
            <ul class="catalog__list">
                { link("lessons-lecture", "?playlist=examples/lecture.toml") }
                { link("lessons-gallery", "examples/gallery.html") }
                { link("lessons-exercise", "?scenario=examples/week5.toml") }
                { link("lessons-submissions", "?view=submissions") }
            </ul>
            <p class="needs-docs">
                <a href="docs/guide/instructors.html" target="_blank">{ t.t("lessons-guide") }</a>
            </p>
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct SectionProps {
    pub(super) title: AttrValue,
    pub(super) children: Html,
}

/// A heading above a list of [`Link`]s.
#[function_component]
pub(super) fn Section(props: &SectionProps) -> Html {
    html! {
        <section class="catalog">
            <h3 class="catalog__heading">{ &props.title }</h3>
            <ul class="catalog__list">{ props.children.clone() }</ul>
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct LinkProps {
    pub(super) href: AttrValue,
    pub(super) title: AttrValue,
    /// A second line below the title.
    #[prop_or_default]
    pub(super) detail: Option<AttrValue>,
    /// A short text beside the title.
    #[prop_or_default]
    pub(super) note: Option<AttrValue>,
    #[prop_or_default]
    pub(super) is_current: bool,
    #[prop_or_default]
    pub(super) test_id: Option<AttrValue>,
}

#[function_component]
pub(super) fn Link(props: &LinkProps) -> Html {
    html! {
        <li>
            <a class="catalog__item" href={&props.href} data-testid={props.test_id.clone()}
                aria-current={props.is_current.then_some("page")}>
                <b class="catalog__title">{ &props.title }</b>
                if let Some(note) = &props.note {
                    <span class="catalog__note">{ note }</span>
                }
                if let Some(detail) = &props.detail {
                    <span class="catalog__detail">{ detail }</span>
                }
            </a>
        </li>
    }
}
