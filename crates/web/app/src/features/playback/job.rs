use app_logic::{features::playback::PlayerMsg, text::format::format_seconds};
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_selector, use_translation},
    ui::Button,
};

/// The progress of a replay that the user waits for. The style sheet hides it for a second, so
/// that short jobs do not flash it.
#[function_component]
pub(super) fn JobProgress() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    // Playback seeks ten times a second, and is not something to wait for.
    let job =
        use_selector(|page| page.session.pending_job().filter(|_| !page.session.is_playing()));
    let replayed = use_selector(|page| page.session.queries.job_at);
    let Some(job) = *job else {
        return Html::default();
    };
    html! {
        <div key={job.to_string()} class="job" role="status" data-testid="job">
            <p class="job__text">
                { t.t("job-running") }
                if let Some(at) = *replayed {
                    { " " }{ t.tr("job-at", [("at", format_seconds(at.get()).into())]) }
                }
                <progress aria-label={t.t("job-running")} />
            </p>
            <Button small=true test_id="job-cancel" onclick={dispatch.on(PlayerMsg::Cancel)}>
                { t.t("job-cancel") }
            </Button>
        </div>
    }
}
