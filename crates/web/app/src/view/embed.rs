//! The embedded layout (`?embed=1`): the stage and the parts selected in the URL.

use yew::prelude::*;

use crate::{
    commands,
    i18n::{Locale, variants},
    platform::browser,
    state::{
        PageNotice, Phase, State,
        decimals::{decimals, px},
        embed::Part,
        page::Overlay,
        setup::Setup,
    },
    update::Msg,
    view::{
        button::icon_button,
        command_buttons,
        context::ViewContext,
        dock::{client, lanes, log, operations},
        icons::{icon, logo},
        inspector,
        lecture::render_goal,
        lesson,
        overlay::banner,
        ruler,
        run_heading::scenario_caption,
        stage, toolbar, topbar, verdict,
    },
};

/// The speeds that the embed offers, in thousandths of real time.
const SPEEDS: [u32; 3] = [100, 500, 1_000];
/// How many entries of each log are shown.
const LOG_COLUMNS: u64 = 14;

/// Renders the embedded page.
pub fn render_embed(cx: ViewContext<'_>) -> Html {
    let options = &cx.state.setup.options;
    // The scenario provides the default title and caption.
    let scenario = options.scenario.or(cx.state.demo.scenario);
    let of_scenario = || Some(cx.t(&format!("scenario-{}", scenario?)));
    let of_file = || Some(cx.state.text(&cx.state.shown_file()?.title).to_owned());
    let title = options.title.clone().or_else(of_file).or_else(of_scenario);
    let caption = options.caption.clone().or_else(|| scenario_caption(cx));
    html! {
        <div class="app embed">
            <header class="em-top">
                { logo() }
                <b>{ title.unwrap_or_else(|| cx.t("brand-name")) }</b>
                <span class="em-sub">{ cluster_summary(cx) }</span>
                <span class="spacer"></span>
                { verdict::render_check_chips(cx) }
                { topbar::theme_button(cx) }
                { icon_button(cx, "ib", "help-open", "help", cx.t("shortcuts-title"),
                    Msg::Open(Overlay::Shortcuts)) }
                { render_full_page_link(cx) }
            </header>
            if let Some(caption) = caption.filter(|caption| !caption.is_empty()) {
                <section class="em-caption" aria-label={cx.t("run-label")}>{ caption }</section>
            }
            { banner::render_banner(cx) }
            if options.shows(Part::Stage) {
                { toolbar::render_toolbar(cx, ruler::render_bare_key_space(cx)) }
                { stage::render_stage(cx) }
            } else {
                { ruler::render_bare_key_space(cx) }
            }
            { super::report::render_report(cx) }
            { verdict::render_panel(cx) }
            { render_side_panels(cx) }
            { render_timeline_and_logs(cx) }
            <footer class="em-bar">{ render_playback_controls(cx) }</footer>
        </div>
    }
}

/// Renders the panels beside the stage, or below it in a narrow embed.
fn render_side_panels(cx: ViewContext<'_>) -> Html {
    let shows = |part| cx.state.setup.options.shows(part);
    let (has_client, has_inspector) = (shows(Part::Client), shows(Part::Inspector));
    if !(has_client || has_inspector || cx.state.shows_lesson()) {
        return Html::default();
    }
    html! {
        <div class="em-side">
            if cx.state.shows_lesson() { { lesson::render_lesson_panel(cx) } }
            if has_client {
                <section class="mo-client" aria-label={cx.t("client-title")}>
                    { client::render_client_form(cx) }{ operations::render_operations(cx) }
                </section>
            }
            if has_inspector { { inspector::render_inspector(cx) } }
        </div>
    }
}

/// Renders the timeline and the log matrix, if the embed's options enable them.
fn render_timeline_and_logs(cx: ViewContext<'_>) -> Html {
    let shows = |part| cx.state.setup.options.shows(part);
    let (has_timeline, has_log) = (shows(Part::Timeline), shows(Part::Log));
    if !(has_timeline || has_log) {
        return Html::default();
    }
    let style = format!("--lanes:{};--lane:{}px", cx.state.stores().len(), px(log::row_height(cx)));
    html! {
        <section class="em-rows" {style} aria-label={cx.t("dock-label")}>
            if has_timeline { { lanes::render_lanes(cx) } }
            if has_log { { log::render_matrix(cx, LOG_COLUMNS) } }
        </section>
    }
}

/// Renders the playback controls. They always include the play button, because the embed may start
/// paused.
fn render_playback_controls(cx: ViewContext<'_>) -> Html {
    if !cx.state.setup.options.shows(Part::Controls) {
        return html! {
            <>{ topbar::play_button(cx) }{ topbar::render_clock(cx) }{ render_goal(cx) }</>
        };
    }
    html! {
        <>
            <div class="transport" role="group" aria-label={cx.t("transport-label")}>
                { topbar::play_button(cx) }
                { topbar::step_button(cx) }
                { topbar::speed_buttons(cx, &SPEEDS) }
            </div>
            { topbar::render_clock(cx) }
            { topbar::render_slowdown_note(cx) }
            <span class="spacer"></span>
            { render_goal(cx) }
            { topbar::render_status_pill(cx) }
            { command_buttons::tool_button(cx, commands::RESET.command(), false) }
        </>
    }
}

fn cluster_summary(cx: ViewContext<'_>) -> String {
    let regions = cx.state.frame.as_ref().map_or(1, |frame| frame.regions.len());
    let stores = cx.state.stores().len();
    cx.tr("embed-summary", [("stores", stores.into()), ("regions", regions.into())])
}

/// Renders a link that opens the same scenario, lesson or cluster in a full tab. Some browsers
/// partition storage between frames and tabs. In those, the tab cannot take over the cluster and
/// starts a new one with the same settings and seed.
fn render_full_page_link(cx: ViewContext<'_>) -> Html {
    let setup = Setup { embed: false, ..cx.state.setup.clone() };
    let at = setup
        .options
        .at
        .map_or(String::new(), |at| format!("&at={}", decimals(at.get() as f64 / 1e6, 6)));
    let address = match (setup.options.scenario, &setup.lesson) {
        _ if cx.state.setup.continues_recording() => {
            browser::current_run_url(setup.options.recording.as_deref())
        }
        _ if let Some(file) = &setup.options.file => setup.exercise_url(file),
        (Some(scenario), _) => format!("?scenario={scenario}{at}"),
        (None, Some(_)) => setup.lesson_cluster_url() + &cx.state.lesson_parameters(),
        (None, None) => setup.url(&setup.cluster, cx.state.settings()) + "&take_over=1",
    };
    let text = cx.t("embed-open-full");
    html! {
        <a class="btn sm" href={address} target="_blank" rel="noopener" data-testid="open-full"
            title={text.clone()} aria-label={text}>
            { icon("full") }<span>{ cx.t("embed-open-full") }</span>
        </a>
    }
}

/// Logs new errors to the console for the host page's author. `last` is the number of the last
/// notice logged, and the updated value is returned.
pub fn log_new_errors(state: &State, locale: &Locale, last: u64) -> u64 {
    if state.phase == Phase::BadUrl && last == 0 {
        let errors = state.setup.errors.iter().map(variants::describe_setup_error);
        errors.for_each(|error| browser::warn(&locale.translate(&error)));
        return 1;
    }
    let new = state.notices.iter().filter(|notice| notice.number > last);
    new.fold(last, |_, notice| {
        browser::warn(&notice_text(locale, &notice.what));
        notice.number
    })
}

/// Formats a notice as localized text.
pub fn notice_text(locale: &Locale, notice: &PageNotice) -> String {
    let sentences = variants::describe_page_notice(notice);
    let text: Vec<String> = sentences.iter().map(|one| locale.translate(one)).collect();
    text.join(" ")
}
