//! A store on the stage: a button with its dial and its card.

use std::cmp::Ordering;

use types::{
    action::CrashMoment,
    frame::{ProcessStatus, StoreFrame},
    id::StoreId,
    time::ClockRate,
};
use yew::prelude::*;

use crate::{
    i18n::variants,
    platform::measure,
    state::{
        decimals::{decimals, px},
        geometry::{Geometry, Place, Side},
        is_alive,
        log::{Slot, slot},
        page::{Overlay, Tool},
        store_state::is_learner,
        violation::Mark,
    },
    update::{Msg, StoreMsg},
    view::{
        context::{ViewContext, bool_attr, store_id_attr, term_class},
        icons::{icon, role_icon},
        injected_bugs, ruler,
        stage::{dial::render_dial, joint},
    },
};

/// Renders a store's dial and card at the stage position given by `place`.
pub fn render_store(cx: ViewContext<'_>, geometry: &Geometry, place: Place) -> Html {
    let id = place.store;
    let frame = cx.state.store(id);
    let far = cx.state.partition.far_side.contains(&id);
    let selected = cx.state.selected == Some(id);
    let mark = cx.state.store_mark(id);
    let side = match place.side {
        Side::Right => "side-r",
        Side::TopRight => "side-tr",
        Side::Left => "side-l",
        Side::Below => "side-b",
    };
    let low = geometry.is_card_below_link(place).then_some("is-low");
    let stop = |event: &MouseEvent| {
        event.stop_propagation();
        event.prevent_default();
    };
    let pick = cx.send.reform(move |event: MouseEvent| {
        stop(&event);
        Msg::Store(StoreMsg::Select(Some(id)))
    });
    let menu = cx.send.reform(move |event: MouseEvent| {
        stop(&event);
        let at = measure::pointer_position(&event);
        Msg::Open(Overlay::StoreMenu(id, at.x, at.y))
    });
    let on_double_click = cx.send.reform(move |event: MouseEvent| {
        stop(&event);
        Msg::Store(StoreMsg::CrashOrStart(id))
    });
    let tool = cx.state.partition.tool;
    html! {
        <button type="button" key={id.get()} data-testid="store"
            class={classes!("store", side, selected.then_some("is-sel"), far.then_some("is-far"),
                mark.map(mark_css_class), low)}
            style={format!("transform:translate({}px,{}px);--ds:{};--card:{}px", px(place.at.x),
                px(place.at.y), decimals(geometry.dial, 3), px(geometry.card_width(place)))}
            aria-pressed={bool_attr(cx.state.is_store_button_pressed(id))}
            data-store={id.get().to_string()} data-far={bool_attr(far)}
            data-mark={mark.map(mark_css_class)}
            data-role={frame.map(role_name)}
            data-peer={frame.map(|store| {
                store.peer.map(|peer| peer.get().to_string()).unwrap_or_default()
            })}
            data-life={frame.map(|store| variants::process_state_name(&store.life))}
            data-term={frame.map(|store| store.term.get().to_string())}
            data-incarnation={frame.map(|store| store.incarnation.to_string())}
            data-vote={frame.map(|store| store_id_attr(store.vote))}
            data-leader={frame.map(|store| store_id_attr(store.leader))}
            data-last={frame.map(|store| store.last.index.to_string())}
            data-last-term={frame.map(|store| store.last.term.get().to_string())}
            data-durable={frame.map(|store| store.durable.to_string())}
            data-commit={frame.map(|store| store.commit.to_string())}
            data-applied={frame.map(|store| store.applied.to_string())}
            data-flushed={frame.map(|store| store.flushed.to_string())}
            data-rules={frame.map(|store| store.rules_in_force.clone().unwrap_or_default())}
            data-writing={frame.map(|store| {
                store.writing.map(|cycle| cycle.to_string()).unwrap_or_default()
            })}
            onclick={pick} oncontextmenu={menu}
            ondblclick={(tool == Tool::Select).then_some(on_double_click)}>
            { render_dial(cx, id, frame, geometry.dial) }
            { render_violation_entry(cx, frame) }
            if geometry.room.small { { render_compact_label(cx, id, frame) } }
            else { { render_card(cx, id, frame) } }
            { render_screen_reader_label(cx, frame) }
        </button>
    }
}

const fn mark_css_class(mark: Mark) -> &'static str {
    match mark {
        Mark::Violation => "is-broken",
        Mark::Difference => "is-other",
    }
}

/// Renders the store's log entry at the index where the displayed violation occurred. The entry is
/// colored by term, so that disagreeing stores stand out.
fn render_violation_entry(cx: ViewContext<'_>, store: Option<&StoreFrame>) -> Html {
    let index = cx.state.violated_index();
    let Some(Slot::Entry(entry)) = store.zip(index).map(|(store, index)| slot(store, index)) else {
        return Html::default();
    };
    html! {
        <span class={classes!("st-entry", term_class(entry.term))} aria-hidden="true">
            { entry.index.get() }
        </span>
    }
}

/// The store's role as an attribute value, or `none` if the store has no peer of the shown region.
fn role_name(store: &StoreFrame) -> &'static str {
    match store.peer {
        Some(_) if is_learner(store) => "learner",
        Some(_) => variants::role_name(store.role),
        None => "none",
    }
}

/// The store's role in the shown region, or its process state if it is not running.
pub(crate) fn role_label(cx: ViewContext<'_>, frame: Option<&StoreFrame>) -> String {
    match frame {
        None => cx.t("life-starting"),
        Some(store) if is_alive(&store.life) && store.peer.is_none() => cx.t("role-none"),
        Some(store) if is_alive(&store.life) && is_learner(store) => cx.t("role-learner"),
        Some(store) if is_alive(&store.life) => cx.t(variants::role_key(store.role)),
        Some(store) => cx.t(variants::process_state_key(&store.life)),
    }
}

/// Renders the store's term as text for screen readers only. It follows the visible text in the
/// button's accessible name, so that voice control users can still say what they see.
fn render_screen_reader_label(cx: ViewContext<'_>, frame: Option<&StoreFrame>) -> Html {
    let term = frame.map_or(0, |store| store.term.get());
    let text = cx.tr("store-term", [("term", term.to_string().into())]);
    html! { <span class="heard">{ text }</span> }
}

/// Renders the store's name and status below its dial. Small stages use this instead of the card.
fn render_compact_label(cx: ViewContext<'_>, id: StoreId, frame: Option<&StoreFrame>) -> Html {
    let will_crash = frame.is_some_and(|store| store.crashes_at.is_some());
    html! {
        <span class="tag-under">
            <b>{ id.to_string() }</b>{ " " }{ role_label(cx, frame) }
            if let Some(store) = frame {
                <span aria-hidden="true">{ injected_bugs::render_bug_badge(cx, store) }</span>
            }
            if let Some((class, text)) = frame.and_then(|store| fault_note(cx, store)) {
                // Keep this label short: the full text for a scheduled crash would cover the dial.
                <small class={classes!("p-state", class)} title={text.clone()}>
                    { if will_crash { cx.t("store-card-crash-planned") } else { text } }
                </small>
            }
            if let Some(store) = frame
                .filter(|_| cx.state.store_mark(id) == Some(Mark::Difference)) {
                <small>
                    { cx.t("store-card-last") }{ " " }<b>{ store.last.index.get() }</b>{ " " }
                    { cx.t("store-card-commit") }{ " " }<b>{ store.commit.get() }</b>
                </small>
            }
        </span>
    }
}

/// The icon for the store's role in the shown region.
pub(crate) fn store_icon(store: &StoreFrame) -> Html {
    match store.peer {
        Some(_) if is_learner(store) => icon("r-learner"),
        Some(_) => role_icon(store.role),
        None => icon("r-none"),
    }
}

fn render_card(cx: ViewContext<'_>, id: StoreId, frame: Option<&StoreFrame>) -> Html {
    let alive = frame.is_some_and(|store| is_alive(&store.life));
    html! {
        <span class="store-card">
            <span class="p-top">
                <b class="p-name">{ id.to_string() }</b>
                <span class="p-role">
                    if let Some(store) = frame.filter(|_| alive) { { store_icon(store) } }
                    if alive { { role_label(cx, frame) } }
                </span>
                if let Some((class, text)) = status_note(cx, frame) {
                    <span class={classes!("p-state", class)}>{ text }</span>
                }
                if let Some(text) = joint::voter_set_label(cx, id) {
                    <span class="p-state" data-testid="voter-of">{ text }</span>
                }
            </span>
            if let Some(store) = frame.filter(|store| store.peer.is_some()) {
                <span class="p-idx" aria-hidden="true">
                    <span>{ cx.t("store-card-last") }{ " " }<b>{ store.last.index.get() }</b></span>
                    <span>{ cx.t("store-card-commit") }{ " " }<b>{ store.commit.get() }</b></span>
                    if let Some(vote) = store.vote.filter(|_| cx.state.watched.is_some()) {
                        <span>{ cx.t("field-vote") }{ " " }<b>{ vote.to_string() }</b></span>
                    }
                </span>
            }
            // The disks of the user's servers are not tracked.
            if let Some(store) = frame.filter(|_| cx.state.watched.is_none()) {
                <span class="p-more" aria-hidden="true">
                    { ruler::render_region_chips(cx, store) }
                    { render_stop_reason(cx, store) }
                    { injected_bugs::render_bug_badge(cx, store) }
                    { render_disk_status(cx, store) }
                </span>
            } else {
                <span class="p-more" aria-hidden="true">
                    if let Some(store) = frame.filter(|_| cx.state.scheduler_status().is_some()) {
                        { ruler::render_region_chips(cx, store) }
                    }
                    { crate::view::lab::render_store_notes(cx, id) }
                </span>
            }
        </span>
    }
}

/// The CSS class and the text of a note about an abnormal store state, or `None` if there is none.
fn status_note(cx: ViewContext<'_>, frame: Option<&StoreFrame>) -> Option<(&'static str, String)> {
    let Some(store) = frame else {
        return Some(("", cx.t("life-starting")));
    };
    let life = cx
        .state
        .process_state(store.id)
        .unwrap_or_else(|| store.life.clone());
    let class = match life {
        ProcessStatus::Up => return fault_note(cx, store),
        ProcessStatus::Starting => "",
        ProcessStatus::Late | ProcessStatus::Paused => "warn",
        ProcessStatus::Crashed | ProcessStatus::Stopped(_) => "bad",
    };
    Some((class, cx.t(variants::process_state_key(&life))))
}

/// A note about a scheduled crash or, failing that, clock drift.
fn fault_note(cx: ViewContext<'_>, store: &StoreFrame) -> Option<(&'static str, String)> {
    match store.crashes_at {
        Some(moment) => Some(("bad", cx.t(crash_trigger_key(moment)))),
        None => clock_note(cx, store),
    }
}

/// The locale key that describes a scheduled crash's trigger.
const fn crash_trigger_key(moment: CrashMoment) -> &'static str {
    match moment {
        CrashMoment::BeforeVote => "store-card-crash-vote",
        CrashMoment::AfterAppend => "store-card-crash-append",
        CrashMoment::InSnapshot => "store-card-crash-snapshot",
    }
}

/// A note about a slow or fast clock, or `None` if it runs at normal speed.
fn clock_note(cx: ViewContext<'_>, store: &StoreFrame) -> Option<(&'static str, String)> {
    let ClockRate {
        numer: ahead,
        denom: of,
    } = store.clock_rate;
    let key = match ahead.cmp(&of) {
        Ordering::Less => "store-card-slow-clock",
        Ordering::Equal => return None,
        Ordering::Greater => "store-card-fast-clock",
    };
    Some(("warn", cx.t(key)))
}

fn render_stop_reason(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let ProcessStatus::Stopped(stop) = &store.life else {
        return Html::default();
    };
    let text = cx.format(&variants::describe_stop_reason(stop));
    html! { <span class="p-stop" title={text.clone()}>{ text }</span> }
}

fn render_disk_status(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    if store.disk_full {
        return html! {
            <span class="p-disk is-full">
                { icon("disk") }<span>{ cx.t("store-card-disk-full") }</span>
            </span>
        };
    }
    if matches!(cx.state.disks, Some(protocol::DiskKind::Memory { .. })) {
        return html! {
            <span class="p-disk ram">{ icon("memory") }<span>{ cx.t("disks-memory") }</span></span>
        };
    }
    let writing = store.writing.is_some().then_some("is-writing");
    html! {
        <span class={classes!("p-disk", writing)}>
            { icon("disk") }
            { render_write_rate_chart(cx, store.id) }
            <span>
                { cx.tr("store-card-writes",
                    [("rate", store.writes_per_second.to_string().into())]) }
            </span>
        </span>
    }
}

fn render_write_rate_chart(cx: ViewContext<'_>, id: StoreId) -> Html {
    let writes = &cx.state.feed.writes;
    let samples = writes.get(&id).into_iter().flatten();
    let most = writes.values().flatten().copied().fold(8, u32::max);
    let bar = |(at, sample): (usize, &u32)| {
        let height = 1.0 + 11.0 * f64::from(*sample) / f64::from(most);
        html! {
            <rect x={(at * 4).to_string()} y={px(12.0 - height)} width="3"
                height={px(height)} />
        }
    };
    html! {
        <svg class="bars" width="44" height="12" aria-hidden="true">
            { for samples.enumerate().map(bar) }
        </svg>
    }
}
