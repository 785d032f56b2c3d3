//! The list of all lessons.

use app_logic::{Msg, features::challenges::challenge_url, text::localize};
use protocol::lesson::{ChallengeEntry, Entry, Path};
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::Dialog,
};

#[function_component]
pub(super) fn LessonList() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let setup = use_selector(|model| model.session.setup.clone());
    let index = use_selector(|model| model.lessons.index.clone());
    let failure = use_selector(|model| model.lessons.failure.clone());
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
        <Dialog wide=true class="catalog-dialog" test_id="lessons" title={t.t("lessons-title")}
            onclose={dispatch.on(Msg::Close)}>
            if let Some(index) = &*index {
                <Section title={t.t("lessons-paths")}>
                    { for index.paths.iter().enumerate().filter_map(path) }
                </Section>
                <Challenges challenges={index.challenges.clone()} />
                { for index.chapters.iter().map(|chapter| html! {
                    <Section title={localize(&t, &chapter.title)}>
                        { for chapter.lessons.iter().map(lesson) }
                    </Section>
                }) }
                <Section title={t.t("lab-title")}>
                    <Link href={format!("{}&lab=lesson", setup.lesson_url(None))}
                        title={t.t("lessons-find")} detail={t.t("lessons-find-more")}
                        note={minutes(5)} />
                    <Link href="?view=submissions" test_id="submissions"
                        title={t.t("lessons-submissions")} />
                </Section>
            } else if let Some(reason) = &*failure {
                <p class="lesson__error" role="alert">
                    { t.tr("lesson-failed", [("reason", reason.clone().into())]) }
                </p>
            } else {
                <p class="muted">{ t.t("lesson-loading") }</p>
            }
        </Dialog>
    }
}

#[derive(Properties, PartialEq)]
struct ChallengesProps {
    challenges: Vec<ChallengeEntry>,
}

#[function_component]
fn Challenges(ChallengesProps { challenges }: &ChallengesProps) -> Html {
    let t = use_translation();
    let setup = use_selector(|model| model.session.setup.clone());
    html! {
        <Section title={t.t("challenges-title")}>
            { for challenges.iter().map(|challenge| html! {
                <Link href={challenge_url(&setup, &challenge.id)}
                    test_id={format!("challenge-{}", challenge.id)}
                    title={localize(&t, &challenge.title)}
                    note={t.tr("challenges-moves", [("count", challenge.moves.into())])} />
            }) }
        </Section>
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
