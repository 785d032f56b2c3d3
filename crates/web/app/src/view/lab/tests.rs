//! The test results page: the progress of the bug search, the bugs found, and all tests.

use lab_protocol::{
    Command,
    view::{Bug, BugTest, Button, Part, Selection, Status, Test, Tests},
};
use yew::prelude::*;

use super::{
    command_button, file_button, render_each, render_file_status, render_paragraph, render_remark,
    render_source_excerpt, text_element, translate, translated_element,
};
use crate::{
    i18n::{Arg, format::group_digits},
    platform::browser,
    view::{button::button, context::ViewContext, icons::icon, select::Select},
};

/// In windows narrower than this many pixels, test groups without failures start collapsed.
const NARROW_WIDTH: f64 = 720.0;

pub(super) fn render_tests_page(cx: ViewContext<'_>, tests: &Tests) -> Html {
    let bugs = tests.bugs.iter().enumerate();
    let is_wide = browser::window_width() >= NARROW_WIDTH;
    html! {
        <>
            { render_header(cx, tests) }
            { render_selection(cx, &tests.selection) }
            { render_file_status(cx) }
            if cx.state.lab.has_restarted {
                <p class="own-note" role="status">{ icon("warn") }{ cx.t("worker-restarted") }</p>
            }
            if tests.is_memory_full {
                <p class="own-note" role="status">
                    { icon("memory") }
                    <span>
                        { text_element("b", cx.t("memory-full")) }{ " " }
                        { cx.t("memory-full-more") }
                    </span>
                </p>
            }
            if !tests.earlier.is_empty() {
                <section class="own-earlier">
                    { text_element("h2", cx.t("earlier-title")) }
                    <ul>{ render_each(&tests.earlier, &|bug| render_earlier_bug(cx, bug)) }</ul>
                </section>
            }
            <ol class="own-bugs">{ for bugs.map(|(nth, one)| render_bug(cx, one, nth == 0)) }</ol>
            <section class="own-all">
                <h2>
                    { translate(cx, &tests.heading) + " " }
                    { text_element("span", cx.t("all-tests-more")) }
                </h2>
                { render_each(&tests.notes, &|note| render_paragraph(cx, "own-why", Some(note))) }
                <div class="own-parts">
                    { render_each(&tests.parts, &|one| render_test_group(cx, one, is_wide)) }
                </div>
            </section>
            <footer class="own-foot">
                if tests.can_start_servers {
                    { button(cx, "btn", "own-servers", "play", "hand-open", Command::StartServers) }
                }
                { file_button(cx, "load") }
                { translated_element(cx, "span", &tests.file) }
            </footer>
        </>
    }
}

fn render_header(cx: ViewContext<'_>, tests: &Tests) -> Html {
    let (done, all) = tests.progress;
    let count = |count: u32| Arg::Count(count.into());
    let counts = [("done", count(done)), ("all", count(all))];
    html! {
        <header class="own-head">
            <div>
                <h1 tabindex="-1" aria-live="polite" data-testid="own-title">
                    { translate(cx, &tests.title) }
                </h1>
                { render_paragraph(cx, "", tests.subtitle.as_ref()) }
            </div>
            <div class="own-progress">
                <progress max={all.to_string()} value={done.to_string()}
                    aria-label={cx.t("tests-label")}></progress>
                <p>
                    <b data-testid="own-runs">{ cx.tr("tests-progress", counts) }</b>
                    { translate(cx, &tests.time_left) }
                </p>
            </div>
            { command_button(cx, "btn", &tests.control) }
        </header>
    }
}

fn render_selection(cx: ViewContext<'_>, selection: &Selection) -> Html {
    let option = |(nth, label): (usize, _)| {
        html! { <option value={nth.to_string()}>{ translate(cx, label) }</option> }
    };
    let select = |nth: String| Command::Select(nth.parse().unwrap_or(0));
    html! {
        <div class="own-selection">
            <Select id="own-select" label={cx.t("select-label")}
                value={selection.selected.to_string()} onchange={cx.on_change(select)}>
                { for selection.options.iter().enumerate().map(option) }
            </Select>
            { render_each(&selection.notes, &|note| render_paragraph(cx, "", Some(note))) }
        </div>
    }
}

fn status_css_class(status: &Status) -> String {
    format!("is-{}", status.state)
}

fn render_earlier_bug(cx: ViewContext<'_>, bug: &Status) -> Html {
    html! {
        <li class={status_css_class(bug)} data-testid="own-earlier"
            data-fate={bug.state.to_string()}>
            { icon(&bug.icon) }{ translated_element(cx, "b", &bug.name) }
            { translated_element(cx, "span", &bug.summary) }
        </li>
    }
}

fn render_bug(cx: ViewContext<'_>, bug: &Bug, is_first: bool) -> Html {
    let class = if is_first { "btn primary" } else { "btn" };
    html! {
        <li class="own-bug" key={bug.key.as_str()} data-testid="own-bug">
            <header>
                { translated_element(cx, "h2", &bug.title) }
                { button(cx, class, "own-watch", "play", "bug-watch", bug.watch) }
            </header>
            { render_each(&bug.quotes, &|one| render_source_excerpt(cx, one)) }
            { render_paragraph(cx, "own-why", bug.detail.as_ref()) }
            { render_each(&bug.related, &|text| render_paragraph(cx, "own-said", Some(text))) }
            { render_remark(cx, Some("own-said"), bug.reason.as_ref()) }
            <ul>{ render_each(&bug.tests, &|test| render_failing_test(cx, test)) }</ul>
            { render_show_more_button(cx, bug.more.as_ref()) }
        </li>
    }
}

fn render_show_more_button(cx: ViewContext<'_>, more: Option<&Button>) -> Html {
    more.map_or_else(Html::default, |more| command_button(cx, "own-unfold", more))
}

fn render_failing_test(cx: ViewContext<'_>, test: &BugTest) -> Html {
    let schedule = |number: &u32| {
        let names = [("number", Arg::Number((*number).into())), ("test", test.name.clone().into())];
        let label = cx.tr("schedule-label", names);
        html! {
            <button type="button" data-testid="own-schedule" title={label.clone()}
                aria-label={label} onclick={cx.on(Command::Show((test.test, *number)))}>
                { format!("#{number}") }
            </button>
        }
    };
    html! {
        <li>
            { text_element("b", test.name.clone()) }
            { translated_element(cx, "span", &test.summary) }
            <span class="own-schedules">
                { render_each(&test.schedules, &schedule) }
                { render_show_more_button(cx, test.more.as_ref()) }
            </span>
        </li>
    }
}

fn render_test_group(cx: ViewContext<'_>, part: &Part, is_wide: bool) -> Html {
    let name = translate(cx, &part.status.name);
    html! {
        <details open={part.needs_attention || is_wide} key={name.as_str()}>
            <summary>
                { icon("chevron") }{ text_element("b", name.clone()) }
                { part.title.as_ref().map(|title| translated_element(cx, "span", title)) }
                <em class={status_css_class(&part.status)}>
                    { translate(cx, &part.status.summary) }
                </em>
            </summary>
            <ul>{ render_each(&part.tests, &|one| render_test(cx, one)) }</ul>
        </details>
    }
}

fn render_test(cx: ViewContext<'_>, test: &Test) -> Html {
    let (status, name) = (&test.status, translate(cx, &test.status.name));
    html! {
        <li class={status_css_class(status)} data-testid="own-test"
            data-verdict={status.state.to_string()}>
            { icon(&status.icon) }
            <span title={name.clone()}>{ name }</span>
            <b class={test.icon_suffices.then_some("heard")}>{ translate(cx, &status.summary) }</b>
            { text_element("em", group_digits(test.passed.into())) }
        </li>
    }
}
