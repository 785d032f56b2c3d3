//! The search dialog, which lists matching commands, scenarios, lessons, course tests and symptoms.
//! Pasted test output is forwarded to the symptom finder.

use std::collections::HashSet;

use protocol::{BUILT_IN_SCENARIOS, OtherRun, course::CourseTest, lesson::Entry};
use symptoms::{Found, MatchQuality};
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::{
    commands::{Command, Definition, FIND_SYMPTOM, NEW_CLUSTER, SHORTCUTS},
    platform::browser,
    state::{
        page::Overlay,
        search::{command_score, match_score},
    },
    update::{LessonMsg, Msg, PastMsg, PlayTest, SearchMsg},
    view::{
        context::{Ui, ViewContext, bool_attr},
        icons::icon,
    },
};

/// Maximum numbers of commands, lessons, course tests and symptoms listed.
const MAX_COMMANDS: usize = 7;
const MAX_LESSONS: usize = 4;
const MAX_TESTS: usize = 6;
const MAX_SYMPTOMS: usize = 4;
/// The commands that follow the toolbar's commands before the user types anything.
static DEFAULT_COMMANDS: [&Definition; 3] = [&FIND_SYMPTOM, &NEW_CLUSTER, &SHORTCUTS];

/// A search result.
struct Hit {
    id: String,
    icon_name: &'static str,
    text: String,
    /// Secondary text: a note about the result, or the reason why it is disabled.
    more: String,
    key: &'static str,
    msg: Option<Msg>,
}

/// The button that opens the search. It looks like the search field.
pub fn open_button<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let cx = cx.into();
    html! {
        <button type="button" class="findbox" data-testid="search-open"
            aria-keyshortcuts="Control+K Meta+K"
            onclick={cx.on(Msg::Open(Overlay::Search))}>
            { icon("search") }<span>{ cx.t("search-hint") }</span><kbd>{ "Ctrl K" }</kbd>
        </button>
    }
}

/// Renders the search dialog.
pub fn render_dialog(cx: ViewContext<'_>) -> Html {
    let (scenarios, tests) = match cx.state.setup.embed {
        // Scenarios and course tests open another run, which an embed cannot do.
        true => Default::default(),
        false => (search_scenarios(cx), search_course_tests(cx)),
    };
    let groups = [
        (cx.t("search-commands"), search_commands(cx)),
        (cx.t("scenarios-title"), scenarios),
        (cx.t("lessons-title"), search_lessons(cx)),
        (cx.t("course-title"), tests),
        (cx.t("finder-title"), search_symptoms(cx)),
    ];
    let all: Vec<&Hit> = groups.iter().flat_map(|(_, hits)| hits).collect();
    let count = all.len();
    let at = cx.state.dialogs.forms.search.at.min(count.saturating_sub(1));
    // While the query is empty, Enter does nothing unless the user has selected a result with the
    // arrow keys.
    let is_chosen = at > 0 || !cx.state.dialogs.forms.search.text.trim().is_empty();
    let chosen = all.get(at).filter(|_| is_chosen);
    let chosen = chosen.and_then(|hit| hit.msg.clone());
    let is_waiting = cx.state.dialogs.finder.is_query_pending();
    let is_empty =
        count == 0 && !cx.state.dialogs.forms.search.text.trim().is_empty() && !is_waiting;
    let (mut lists, mut first) = (Vec::new(), 0);
    for (title, hits) in groups {
        lists.push(render_group(cx, title, &hits, first, at));
        first += hits.len();
    }
    html! {
        <section class="dialog cmdk" role="dialog" aria-modal="true" data-testid="search"
            data-dialog="search" aria-label={cx.t("search-title")}>
            <div class="ck-in">
                { icon("search") }
                <input type="text" data-first="" data-testid="search-text" spellcheck="false"
                    autocapitalize="off" autocomplete="off" role="combobox" aria-expanded="true"
                    aria-controls="search-list" aria-autocomplete="list"
                    aria-activedescendant={(count > 0).then(|| format!("hit-{at}"))}
                    aria-label={cx.t("search-hint")} placeholder={cx.t("search-hint")}
                    value={cx.state.dialogs.forms.search.text.clone()}
                    oninput={cx.on_input(SearchMsg::Type)}
                    onkeydown={on_keydown(cx, at, count, chosen)} onpaste={on_paste(cx)} />
                <kbd>{ "Esc" }</kbd>
            </div>
            <div class="ck-list" id="search-list" role="listbox" aria-label={cx.t("search-title")}>
                { for lists }
            </div>
            if is_empty { <p class="ck-none" role="status">{ cx.t("search-none") }</p> }
            <div class="dg-foot">
                <span><kbd>{ "↑" }</kbd><kbd>{ "↓" }</kbd>{ cx.t("search-choose") }</span>
                <span><kbd>{ "Enter" }</kbd>{ cx.t("search-open") }</span>
                <span class="mut">{ cx.t("search-paste") }</span>
            </div>
        </section>
    }
}

fn render_group(cx: ViewContext<'_>, title: String, hits: &[Hit], from: usize, at: usize) -> Html {
    if hits.is_empty() {
        return Html::default();
    }
    let option = |(nth, hit): (usize, &Hit)| {
        let place = from + nth;
        let is_on = place == at;
        let click = on_activate_result(cx, hit.msg.clone());
        html! {
            <div id={format!("hit-{place}")} role="option" aria-selected={bool_attr(is_on)}
                aria-disabled={bool_attr(hit.msg.is_none())} data-testid="search-hit"
                data-hit={hit.id.clone()} class={classes!("ck-i", is_on.then_some("on"))}
                data-runnable={bool_attr(matches!(hit.msg, Some(Msg::Run(_))))}
                onclick={click.reform(|_: MouseEvent| ())}>
                { icon(hit.icon_name) }
                <b>{ highlight_match(&hit.text, &cx.state.dialogs.forms.search.text) }</b>
                <span>{ hit.more.clone() }</span>
                if is_on && hit.msg.is_some() {
                    <kbd>{ "Enter" }</kbd>
                } else if !hit.key.is_empty() {
                    <kbd>{ hit.key }</kbd>
                }
            </div>
        }
    };
    html! {
        <div role="group" aria-label={title.clone()}>
            <h3 aria-hidden="true">{ title }</h3>
            { for hits.iter().enumerate().map(option) }
        </div>
    }
}

/// The commands that best match the query. Enabled commands come first. Ties favor the selected
/// store.
fn search_commands(cx: ViewContext<'_>) -> Vec<Hit> {
    let query = cx.state.dialogs.forms.search.text.trim();
    let mut stores = cx.state.stores();
    if let Some(at) = stores.iter().position(|id| Some(*id) == cx.state.stage.selected) {
        let selected = stores.remove(at);
        stores.insert(0, selected);
    }
    let hit = |(nth, command): (usize, Command)| {
        let view = cx.state.command(command);
        if view.id == "search" {
            return None;
        }
        let text = cx.t(view.label);
        let store = command.store();
        let about = store.map(|store| store.to_string()).unwrap_or_default();
        // Shortcuts act on the selected store, so do not show them for other stores.
        let has_key = store.is_none() || store == cx.state.stage.selected;
        let misses = command_score(cx.locale, query, &view, &about)?;
        let rank = (view.availability.is_err(), misses, nth);
        let (msg, more) = match view.availability {
            Ok(_) => (Some(Msg::Run(command)), about),
            Err(why) => {
                let more = format!("{about} {}", cx.t(why.key()));
                match why.why_topic(store) {
                    Some(topic) => {
                        let msg = PastMsg::WhyTopic(topic).into();
                        (Some(msg), format!("{more}. {}", cx.t("why-ask")))
                    }
                    None => (None, more),
                }
            }
        };
        let hit = Hit {
            id: view.id.to_owned(),
            icon_name: view.icon,
            text: text.trim_end_matches('…').to_owned(),
            more,
            key: if has_key { view.shortcut } else { "" },
            msg,
        };
        Some((rank, hit))
    };
    let (all, limit) = match query {
        "" => (default_commands(cx), usize::MAX),
        _ => (cx.state.commands(&stores), MAX_COMMANDS),
    };
    let mut hits: Vec<_> = all.into_iter().enumerate().filter_map(hit).collect();
    hits.sort_by_key(|(rank, _)| *rank);
    // List each command only once, unless the query contains a digit and so may name a store.
    let mut named = HashSet::new();
    let names_store = query.contains(|ch: char| ch.is_ascii_digit());
    hits.retain(|(_, hit)| named.insert(hit.id.clone()) || names_store);
    hits.into_iter().map(|(_, hit)| hit).take(limit).collect()
}

fn default_commands(cx: ViewContext<'_>) -> Vec<Command> {
    let mut commands = cx.state.toolbar_commands().to_vec();
    commands.extend_from_slice(&DEFAULT_COMMANDS.map(Definition::command));
    commands.retain(|command| cx.state.is_applicable(*command));
    commands
}

/// The built-in scenarios that match the query.
fn search_scenarios(cx: ViewContext<'_>) -> Vec<Hit> {
    let query = cx.state.dialogs.forms.search.text.trim();
    let hit = |id: &'static str| {
        let text = cx.t(&format!("scenario-{id}"));
        match_score(query, &text).filter(|_| !query.is_empty())?;
        let run = OtherRun::BuiltIn(id.to_owned());
        Some(Hit {
            id: format!("scenario-{id}"),
            icon_name: "play",
            text,
            more: String::new(),
            key: "",
            msg: Some(Msg::Past(PastMsg::Open(run))),
        })
    };
    BUILT_IN_SCENARIOS.into_iter().filter_map(hit).collect()
}

/// The lessons whose title or paper reference matches the query.
fn search_lessons(cx: ViewContext<'_>) -> Vec<Hit> {
    let query = cx.state.dialogs.forms.search.text.trim();
    let hit = |(nth, lesson): (usize, &Entry)| {
        let (text, paper) = (cx.state.text(&lesson.title), cx.state.text(&lesson.reading));
        match_score(query, &format!("{text} {paper}")).filter(|_| !query.is_empty())?;
        Some(Hit {
            id: format!("lesson-{}", lesson.id),
            icon_name: "lesson",
            text: text.to_owned(),
            more: paper.to_owned(),
            key: "",
            msg: Some(Msg::Lesson(LessonMsg::Open(nth))),
        })
    };
    let all = cx.state.lessons.all().enumerate();
    all.filter_map(hit).take(MAX_LESSONS).collect()
}

/// The matching course tests.
fn search_course_tests(cx: ViewContext<'_>) -> Vec<Hit> {
    let query = cx.state.dialogs.forms.search.text.trim();
    let hit = |(nth, test): (usize, &CourseTest)| {
        let names = format!("{} {}", test.name, test.other_names.join(" "));
        match_score(query, &names).filter(|_| !query.is_empty())?;
        let has_bug = false;
        Some(Hit {
            id: test.name.clone(),
            icon_name: "play",
            text: test.title(),
            more: test.course.clone(),
            key: "",
            msg: Some(Msg::CourseTest(PlayTest { nth, has_bug })),
        })
    };
    let all = cx.state.course.all.iter().enumerate();
    all.filter_map(hit).take(MAX_TESTS).collect()
}

/// The symptoms that match the query. If the user must select a course first, returns a single
/// result that opens the symptom finder.
fn search_symptoms(cx: ViewContext<'_>) -> Vec<Hit> {
    let finder = &cx.state.dialogs.finder;
    let query = &cx.state.dialogs.forms.search.text;
    let is_current = !query.trim().is_empty() && finder.text == *query;
    let Some(answer) = finder.answer.as_ref().filter(|_| is_current) else {
        return Vec::new();
    };
    let hit = |id: &str, text, more: &str, msg| Hit {
        id: id.to_owned(),
        icon_name: "warn",
        text,
        more: more.to_owned(),
        key: "",
        msg: Some(Msg::Search(msg)),
    };
    match answer.course {
        Some(course) if answer.outcome >= MatchQuality::Keywords => {
            let symptom = |(nth, found): (usize, &Found)| {
                let text = found.meaning.replace('`', "");
                hit(&found.id, text, course.name(), SearchMsg::Symptom(nth))
            };
            answer.found.iter().enumerate().take(MAX_SYMPTOMS).map(symptom).collect()
        }
        _ if answer.other_courses.is_empty() => Vec::new(),
        _ => vec![hit("lookup", cx.t("search-lookup"), "", SearchMsg::Lookup(query.clone()))],
    }
}

/// A listener that closes the search dialog and runs the selected result.
fn on_activate_result(cx: ViewContext<'_>, msg: Option<Msg>) -> Callback<()> {
    let send = cx.send.clone();
    Callback::from(move |()| {
        if let Some(msg) = &msg {
            send.emit(Msg::Close);
            send.emit(msg.clone());
        }
    })
}

/// A key listener that selects a result with the arrow keys and opens it with Enter.
fn on_keydown(
    cx: ViewContext<'_>,
    at: usize,
    count: usize,
    chosen: Option<Msg>,
) -> Callback<KeyboardEvent> {
    let send = cx.send.clone();
    let choose = on_activate_result(cx, chosen);
    Callback::from(move |event: KeyboardEvent| {
        // Leave these keys to the input method while it is composing a character.
        if event.is_composing() || count == 0 {
            return;
        }
        let go = |to: usize| send.emit(Msg::Search(SearchMsg::Choose(to)));
        match event.key().as_str() {
            "ArrowDown" => go((at + 1) % count),
            "ArrowUp" => go((at + count - 1) % count),
            "Enter" if !event.repeat() => choose.emit(()),
            _ => return,
        }
        event.prevent_default();
    })
}

/// A paste listener. Pasted text with several words is assumed to be test output and is sent to the
/// symptom finder.
fn on_paste(cx: ViewContext<'_>) -> Callback<Event> {
    let send = cx.send.clone();
    Callback::from(move |event: Event| {
        let text = browser::pasted_text(event.unchecked_ref());
        if text.split_whitespace().nth(1).is_some() {
            event.prevent_default();
            send.emit(Msg::Search(SearchMsg::Lookup(text)));
        }
    })
}

/// Renders `text` with the first occurrence of `query` highlighted.
fn highlight_match(text: &str, query: &str) -> Html {
    let query = query.trim().to_ascii_lowercase();
    let at = text.to_ascii_lowercase().find(&query);
    match at.filter(|_| !query.is_empty()) {
        Some(at) => {
            let (before, rest) = text.split_at(at);
            let (fits, after) = rest.split_at(query.len());
            html! { <>{ before.to_owned() }<mark>{ fits.to_owned() }</mark>{ after.to_owned() }</> }
        }
        None => html! { { text.to_owned() } },
    }
}
