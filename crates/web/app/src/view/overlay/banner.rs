//! Non-modal banners and notices.

use protocol::{ClusterName, DiskKind, RequestId, StorageUse};
use types::{
    settings::{ElectionWarning, SettingSpec},
    verdict::Violation,
};
use yew::prelude::*;

use crate::{
    commands,
    i18n::{
        Message,
        format::{MAX_MESSAGE_CHARS, elide_middle, format_seconds},
        variants, verdicts,
    },
    state::{
        Phase, ShownNotice,
        page::{Overlay, Verdict},
    },
    update::{ClusterMsg, Msg, PageMsg, PastMsg, TimeMsg},
    view::{
        button::{button, icon_button, labeled_button},
        command_buttons,
        context::ViewContext,
        embed,
        icons::icon,
        overlay::setting,
    },
};

/// Maximum number of other clusters offered for deletion.
const MAX_OTHER_CLUSTERS: usize = 5;

/// The banner below the top bar.
pub fn render_banner(cx: ViewContext<'_>) -> Html {
    let is_details_open = cx.state.findings.verdict == Some(Verdict::Invariant);
    if let Some(violation) = cx.state.pausing_violation().filter(|_| !is_details_open) {
        return render_violation_banner(cx, violation);
    }
    if let Some(warning) = cx.state.election_warning() {
        return render_no_leader_banner(cx, warning);
    }
    // A full browser storage is more urgent, because it also blocks a recovery.
    if let Some(banner) = render_recovery_banner(cx).filter(|_| cx.state.storage.full.is_none()) {
        return banner;
    }
    let reason = match &cx.state.storage.disks {
        Some(DiskKind::Memory { reason }) => Some(reason.clone()),
        _ => None,
    };
    let (text, more, reason) = match (&cx.state.storage.full, reason) {
        (None, None) => return render_settings_mismatch_banner(cx),
        (Some((used, _)), None) => ("banner-full", "banner-full-real", format_megabytes(used)),
        (Some((used, _)), Some(_)) => ("banner-full", "banner-full-memory", format_megabytes(used)),
        (None, Some(reason)) => ("banner-memory", "banner-memory-more", reason),
    };
    if cx.state.phase != Phase::Open {
        return Html::default();
    }
    html! {
        <div class="banner warn" data-testid="banner-memory" role="status">
            { icon("memory") }
            <span>
                <b>{ cx.t(text) }</b>{ " " }{ cx.t(more) }
                <small data-testid="banner-reason">{ reason }</small>
            </span>
            { for cx.state.storage.full.iter().map(|(used, chosen)|
                render_delete_buttons(cx, used, chosen.as_ref())) }
            { button(cx, "btn sm", "banner-retry", "", "banner-retry", ClusterMsg::Reload) }
            { button(cx, "btn sm", "banner-save", "", "banner-save", ClusterMsg::SaveDisks) }
        </div>
    }
}

/// Formats the storage usage in megabytes, or returns an empty string if the usage is unknown.
fn format_megabytes(used: &StorageUse) -> String {
    let megabytes = |bytes: u64| format!("{} MB", bytes.div_ceil(1 << 20));
    used.bytes.map(megabytes).unwrap_or_default()
}

/// Buttons to delete other clusters to free space, or the confirmation for the selected one.
fn render_delete_buttons(
    cx: ViewContext<'_>,
    used: &StorageUse,
    chosen: Option<&ClusterName>,
) -> Html {
    let button = |class, id: &'static str, key: &str, cluster: &ClusterName, msg: ClusterMsg| {
        let label = cx.tr(key, [("cluster", cluster.as_str().into())]);
        labeled_button(cx, (class, id.into(), ""), label, msg.into())
    };
    match chosen {
        Some(chosen) => html! {
            <>
                { button("btn sm danger-solid", "banner-delete-yes", "banner-delete-yes", chosen,
                    ClusterMsg::Delete) }
                { button("btn sm", "banner-delete-no", "partition-cancel", chosen,
                    ClusterMsg::Choose(None)) }
            </>
        },
        None => {
            let other = |cluster: &ClusterName| {
                let choose = ClusterMsg::Choose(Some(cluster.clone()));
                button("btn sm", "banner-delete", "banner-delete", cluster, choose)
            };
            html! { <>{ for used.others.iter().take(MAX_OTHER_CLUSTERS).map(other) }</> }
        }
    }
}

/// Renders the banner for a violation that paused virtual time. When the details panel is closed,
/// this banner is the only explanation of why the stores do not respond.
fn render_violation_banner(cx: ViewContext<'_>, violation: &Violation) -> Html {
    let name = cx.t(verdicts::invariant_key(violation.invariant));
    html! {
        <div class="banner bad" data-testid="banner-stopped" role="status">
            { icon("shieldx") }
            <span>
                <b>{ cx.tr("banner-stopped", [("name", name.into())]) }</b>
                { " " }{ cx.t("banner-stopped-more") }
            </span>
            { button(cx, "btn sm", "banner-why", "", "banner-why",
                PageMsg::ShowVerdict(Some(Verdict::Invariant))) }
            { button(cx, "btn sm", "banner-go-on", "", "verdict-go-on", TimeMsg::PlayOrPause) }
        </div>
    }
}

/// Renders the region that has lost its quorum, and the consequences of past recoveries.
fn render_recovery_banner(cx: ViewContext<'_>) -> Option<Html> {
    let (outage, reports) = (cx.state.outage_text(), cx.state.recovery_texts());
    let paragraph = |text: &Vec<Message>| {
        let mut sentences = text.iter().map(|sentence| cx.format(sentence));
        let heading = sentences.next()?;
        Some(html! { <p><b>{ heading }</b>{ " " }{ sentences.collect::<Vec<_>>().join(" ") }</p> })
    };
    let button = match (outage.is_empty(), reports.is_empty()) {
        (true, true) => return None,
        (true, false) => {
            button(cx, "btn sm", "recovery-close", "", "close", PageMsg::DismissRecovery)
        }
        (false, _) => command_buttons::button(cx, commands::RECOVER.command()),
    };
    Some(html! {
        <div class="banner warn" data-testid="banner-recovery" role="status">
            { icon("warn") }
            <div class="banner-text" tabindex="0">
                { for std::iter::once(&outage).chain(&reports).filter_map(paragraph) }
            </div>
            { button }
        </div>
    })
}

/// Renders a warning that the cluster settings prevent a leader from being elected.
fn render_no_leader_banner(cx: ViewContext<'_>, warning: ElectionWarning) -> Html {
    html! {
        <div class="banner warn" data-testid="banner-no-leader" role="status">
            { icon("warn") }
            <span>{ cx.format(&variants::describe_election_warning(warning)) }</span>
            { button(cx, "btn sm", "banner-change", "", "banner-change",
                Msg::Open(Overlay::NewCluster)) }
        </div>
    }
}

/// The banner for an existing cluster whose settings differ from the URL.
fn render_settings_mismatch_banner(cx: ViewContext<'_>) -> Html {
    let ignored_settings = cx.state.ignored_settings();
    // The user asked for a new cluster, but the name is taken.
    let is_taken = cx.state.setup.is_new && cx.state.storage.resumed;
    if ignored_settings.is_empty() && !is_taken {
        return Html::default();
    }
    let current = cx.state.settings();
    let other = |(spec, requested): &(&SettingSpec, u64)| {
        let text = |value: u64| setting::value_label(cx, &spec.format(value));
        let now = current.get(spec.name).map(text);
        cx.tr(
            "banner-setting",
            [
                ("setting", setting::setting_label(cx, spec.name).into()),
                ("asked", text(*requested).into()),
                ("now", now.unwrap_or_default().into()),
            ],
        )
    };
    let others: Vec<String> = ignored_settings.iter().map(other).collect();
    let beside = cx.state.setup.alternate_cluster_name();
    html! {
        <div class="banner" data-testid="banner-settings" role="status">
            { icon("info") }
            <span>
                <b>{ cx.t("banner-settings") }</b>
                if !others.is_empty() { { " " }{ cx.t("banner-settings-more") } }
                <small data-testid="banner-differences">{ others.join(" · ") }</small>
            </span>
            { command_buttons::button(cx, commands::RESET_TO_URL.command()) }
            <button type="button" class="btn sm" data-testid="banner-beside"
                title={beside.as_str().to_owned()}
                onclick={cx.on(ClusterMsg::OpenAlternate)}>{ cx.t("banner-beside") }</button>
            { button(cx, "btn sm", "banner-keep", "", "banner-keep", ClusterMsg::KeepSettings) }
        </div>
    }
}

/// Renders the notices, which stay visible until the user dismisses them.
pub fn render_notices(cx: ViewContext<'_>) -> Html {
    let notice = |shown: &ShownNotice| {
        let name: &'static str = (&shown.what).into();
        let text = embed::notice_text(cx.locale, &shown.what);
        let id = if name == "Misuse" { "misuse" } else { "notice" };
        html! {
            <div class="toast" key={shown.number} data-testid={id} data-notice={name} role="alert">
                { icon("warn") }
                <span>{ elide_middle(&text, MAX_MESSAGE_CHARS) }</span>
                { icon_button(cx, "ib sm", "notice-close", "x", cx.t("close"),
                    PageMsg::Dismiss(shown.number)) }
            </div>
        }
    };
    // The headline already shows why the latest action failed.
    let reported = cx.state.shown_report().and_then(|it| it.failure.as_ref());
    let notices = cx.state.notices.iter();
    html! {
        <div class="toasts">
            { for notices.filter(|shown| Some(&shown.what) != reported).map(notice) }
            { for cx.state.pending_job().map(|ask| render_job_progress(cx, ask)) }
        </div>
    }
}

/// The progress of a long-running job.
fn render_job_progress(cx: ViewContext<'_>, ask: RequestId) -> Html {
    let at = cx.state.requests.job_at.map(|at| format_seconds(at.get()));
    html! {
        // Use the job id as the Yew key, so that each job gets a new element. The element appears
        // after a delay, so it is never visible for short jobs.
        <div class="toast is-job" key={format!("job-{ask}")} data-testid="job" role="status">
            { icon("hourglass") }
            <span>
                { cx.t("why-wait") }{ " " }
                if let Some(at) = at { { cx.tr("job-at", [("at", at.into())]) } }
                <progress aria-label={cx.t("live-loading")}></progress>
            </span>
            { button(cx, "btn sm", "job-cancel", "", "partition-cancel", PastMsg::Cancel) }
        </div>
    }
}
