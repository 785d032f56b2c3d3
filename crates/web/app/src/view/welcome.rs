//! The welcome card for first-time visitors. It is shown beside the running cluster, not over it.

use protocol::{BUILT_IN_SCENARIOS, OtherRun};
use yew::prelude::*;

use crate::{
    commands,
    state::{page::Overlay, welcome::FirstStep},
    update::{LessonMsg, Msg, PageMsg, PastMsg, TimeMsg},
    view::{
        button::row_button,
        context::{Ui, ViewContext},
        icons::icon,
        lab,
        memo::PureComponent,
        open_file,
    },
};

/// Renders the welcome card, or returns `None` if it is not shown.
pub fn render_welcome(cx: ViewContext<'_>) -> Option<Html> {
    if !cx.state.shows_welcome() {
        return None;
    }
    Some(
        cx.memo(Welcome { stores: cx.state.stores().len(), step: cx.state.suggested_first_step() }),
    )
}

#[derive(PartialEq)]
struct Welcome {
    stores: usize,
    step: FirstStep,
}

impl PureComponent for Welcome {
    fn render(&self, cx: Ui<'_>) -> Html {
        render_card(cx, self.stores, self.step)
    }
}

fn render_card(cx: Ui<'_>, stores: usize, step: FirstStep) -> Html {
    let close = cx.t("close");
    html! {
        <aside class="welcome" data-testid="welcome" aria-label={cx.t("welcome-label")}>
            <div class="wl-card">
                <button type="button" class="ib sm wl-close" data-testid="welcome-close"
                    aria-label={close.clone()} title={format!("{close} (Esc)")}
                    onclick={cx.on(PageMsg::ShowVerdict(None))}>{ icon("x") }</button>
                <h2>{ cx.t("welcome-title") }</h2>
                <p>{ cx.tr("welcome-text", [("stores", stores.into())]) }</p>
                { render_suggested_action(cx, stores, step) }
                { row_button(cx, "welcome-finder", "warn", ("finder-title", "welcome-finder-more"),
                    Msg::Open(Overlay::Finder)) }
                { lab::open_button(cx) }
                { render_scenario_list(cx) }
                { row_button(cx, "welcome-lessons", "lesson",
                    ("lessons-title", "welcome-lessons-more"), Msg::Lesson(LessonMsg::List)) }
                { open_file::render_row(cx) }
            </div>
        </aside>
    }
}

/// Renders the list of built-in scenarios.
pub fn render_scenario_list<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let cx = cx.into();
    let scenario = |id: &'static str| {
        let run = OtherRun::BuiltIn(id.to_owned());
        html! {
            <button type="button" class="wl-scenario" data-testid={format!("scenario-{id}")}
                onclick={cx.on(PastMsg::Open(run))}>{ cx.t(&format!("scenario-{id}")) }</button>
        }
    };
    html! {
        <section class="wl-scenarios" aria-label={cx.t("scenarios-title")}>
            <h3>{ cx.t("scenarios-title") }</h3>
            { for BUILT_IN_SCENARIOS.into_iter().map(scenario) }
        </section>
    }
}

/// Renders a suggested first action, based on the state of the cluster.
fn render_suggested_action(cx: Ui<'_>, stores: usize, step: FirstStep) -> Html {
    let (name, text, more, button) = match step {
        FirstStep::Wait => ("wait", cx.t("welcome-wait"), cx.t("welcome-wait-more"), None),
        FirstStep::Play => (
            "play",
            cx.t("welcome-play"),
            cx.t("welcome-play-more"),
            Some(("play", cx.t("transport-play"), Msg::Time(TimeMsg::PlayOrPause))),
        ),
        FirstStep::Crash(store) => (
            "crash",
            cx.tr("welcome-crash", [("store", store.to_string().into())]),
            cx.tr("welcome-crash-more", [("others", (stores - 1).into())]),
            Some((
                "power",
                cx.tr("step-crash", [("store", store.to_string().into())]),
                Msg::Run(commands::CRASH.on(store)),
            )),
        ),
        FirstStep::Restart(store) => (
            "restart",
            cx.tr("welcome-restart", [("store", store.to_string().into())]),
            cx.t("welcome-restart-more"),
            Some((
                "restart",
                cx.tr("step-restart", [("store", store.to_string().into())]),
                Msg::Run(commands::START.on(store)),
            )),
        ),
    };
    html! {
        <div class="wl-do" data-testid="welcome-step" data-step={name}>
            <span><b>{ text }</b>{ more }</span>
            if let Some((icon_name, text, msg)) = button {
                <button type="button" class="btn primary" data-testid="welcome-do"
                    onclick={cx.on(msg)}>{ icon(icon_name) }{ text }</button>
            }
        </div>
    }
}
