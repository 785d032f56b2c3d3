//! The line above the caption that names a recording, a scenario or an exercise.

use app_logic::{
    Msg, commands,
    features::{
        playback::{Heading, PastMsg, RunTitle},
        presenter::PresenterMsg,
        share::ShareMsg,
    },
};
use yew::prelude::*;

use crate::{
    features::{
        bugs::{BugGuide, BugHeading},
        commands::CommandButton,
    },
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Icon, Variant},
};

/// Names the run that is shown instead of the user's cluster, and leads back from it.
#[function_component]
pub fn RunHeading() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let heading = use_selector(Heading::new);
    let Some(heading) = &*heading else {
        return html! { <BugGuide /> };
    };
    let test_id = match heading.title {
        RunTitle::Scenario(_) => "scenario",
        RunTitle::File(_) => "file",
        RunTitle::Bug | RunTitle::CourseTest(_) | RunTitle::Recording => "run-heading",
    };
    html! {
        <section class="run-heading" aria-label={t.t("run-label")} data-testid={test_id}>
            if heading.title == RunTitle::Bug {
                <BugHeading />
            } else if heading.has_chapters {
                <Chapters />
            } else {
                <p class="run-heading__title" title={heading.title.text(&t)}>
                    { heading.title.text(&t) }
                </p>
            }
            if let Some(url) = heading.exit_url.clone() {
                <Goal />
                <CommandButton command={commands::RESET.command()} variant={Variant::Quiet}
                    icon_only=true />
                <a class="button button--quiet" href={url} data-testid="exercise-leave"
                    aria-label={t.t("run-exit-exercise")}>
                    <Icon name="x" />
                    <span class="run-heading__exit">{ t.t("run-exit-exercise") }</span>
                </a>
            } else {
                <Button variant={Variant::Quiet} icon="x" test_id="past-live"
                    label={t.t("past-close")}
                    onclick={dispatch.on(PastMsg::GoLive)}>
                    <span class="run-heading__exit">{ t.t("past-close") }</span>
                </Button>
            }
        </section>
    }
}

/// The outcome of an exercise, and the button that submits it.
#[function_component]
pub fn Goal() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let outcome = *use_selector(|model| model.session.startup.is_reached);
    let can_submit = *use_selector(|model| model.session.can_submit());
    let Some(is_reached) = outcome else {
        return Html::default();
    };
    html! {
        <>
            <b class={classes!("goal", is_reached.then_some("goal--reached"))} role="status"
                data-testid="goal" data-reached={is_reached.to_string()}>
                <Icon name={if is_reached { "check" } else { "x" }} />
                { t.t(if is_reached { "goal-reached" } else { "goal-missed" }) }
            </b>
            if can_submit {
                <Button small=true variant={Variant::Primary} test_id="share-submit"
                    onclick={dispatch.on(ShareMsg::CreateLink)}>
                    { t.t("goal-submit") }
                </Button>
            }
        </>
    }
}

/// The chapters of the open playlist, if there is one.
#[function_component]
pub fn Chapters() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let titles = use_selector(RunTitle::of_chapters);
    let current = *use_selector(|model| model.files.chapter);
    if titles.is_empty() {
        return Html::default();
    }
    html! {
        <nav class="chapters" aria-label={t.t("chapters-label")}>
            for (index, title) in titles.iter().enumerate() {
                <button type="button" class="chapters__item" data-testid="chapter"
                    title={title.text(&t)} aria-current={(index == current).to_string()}
                    onclick={dispatch.on(Msg::Presenter(PresenterMsg::Chapter(index)))}>
                    <span class="chapters__number">{ index + 1 }</span>{ title.text(&t) }
                </button>
            }
        </nav>
    }
}
