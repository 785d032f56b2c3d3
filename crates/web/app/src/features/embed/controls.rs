use app_logic::{
    features::embed::{FullPage, StagesView, Steps},
    session::Phase,
};
use yew::prelude::*;

use crate::{
    features::playback::{Goal, PastActions, PlayButton, RunStatus, Slowdown, SpeedButton},
    hooks::{use_dispatch, use_selector, use_translation},
    platform::browser,
    ui::{Button, Icon, Variant},
};

#[derive(Properties, PartialEq)]
pub(super) struct FigureControlsProps {
    /// Whether to offer *Back*, *Next* and *Reset*.
    pub has_steps: bool,
    pub has_speed: bool,
}

/// The row below a figure. It always has the play button, because a figure may start paused.
#[function_component]
pub(super) fn FigureControls(
    &FigureControlsProps { has_steps, has_speed }: &FigureControlsProps,
) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_open = *use_selector(|model| model.session.phase == Phase::Open);
    let steps = use_selector(Steps::new);
    let stages = use_selector(StagesView::new);
    let position = (*stages).as_ref().map(|stages| {
        let current = ("current", (stages.current + 1).into());
        t.tr("figure-position", [current, ("count", stages.captions.len().into())])
    });
    let href = match &*use_selector(FullPage::new) {
        FullPage::Query(query) => query.clone(),
        FullPage::Run { recording } => browser::current_run_url(recording.as_deref()),
    };
    html! {
        <footer class="figure-controls">
            <PlayButton labeled=true />
            if has_steps {
                <Button test_id="past-back" disabled={!is_open}
                    onclick={dispatch.on(steps.back.clone())}>
                    { t.t("figure-back") }
                </Button>
                <Button test_id="transport-step" disabled={!is_open}
                    onclick={dispatch.on(steps.next.clone())}>
                    { t.t("figure-next") }
                </Button>
            }
            if let Some(position) = position {
                <span class="figure-controls__position" data-testid="figure-position">
                    { position }
                </span>
            } else {
                <PastActions can_branch={has_speed} />
            }
            <Goal />
            <Slowdown />
            <RunStatus />
            <div class="figure-controls__end">
                if has_speed {
                    <SpeedButton compact=true />
                }
                if has_steps {
                    <Button variant={Variant::Quiet} icon="restart" test_id="do-reset"
                        label={t.t("figure-reset")}
                        onclick={dispatch.on(steps.reset.clone())}>
                        <span class="figure-controls__label">{ t.t("figure-reset") }</span>
                    </Button>
                }
                <a class="button button--quiet" {href} target="_blank" rel="noopener"
                    aria-label={t.t("figure-explore")} title={t.t("figure-explore-more")}
                    data-testid="open-full">
                    <Icon name="full" />
                    <span class="figure-controls__label">{ t.t("figure-explore") }</span>
                </a>
            </div>
        </footer>
    }
}
