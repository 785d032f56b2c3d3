//! A store on the stage: a button with its dial and its card.

use std::cmp::Ordering;

use types::{
    action::CrashMoment,
    frame::{ProcessStatus, StoreFrame},
    id::StoreId,
    raft::LogIndex,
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
        store_state::{is_learner, without_timestamps},
        violation::Mark,
    },
    update::{Msg, StoreMsg},
    view::{
        context::{Ui, ViewContext, bool_attr, store_id_attr, term_class},
        icons::{icon, role_icon},
        injected_bugs, lab,
        memo::PureComponent,
        ruler,
        stage::{dial::render_dial, joint},
    },
};

/// Renders a store's dial and card at the stage position given by `place`.
pub fn render_store(cx: ViewContext<'_>, geometry: &Geometry, place: Place) -> Html {
    let (state, id) = (cx.state, place.store);
    let store = state.store(id);
    let is_lab_run = state.lab_run.is_some();
    let has_card = !geometry.room.small;
    let has_chips = has_card && (!is_lab_run || state.scheduler_status().is_some());
    let writes = &state.history.feed.writes;
    let card = StoreCard {
        place,
        scale: geometry.dial,
        width: geometry.card_width(place),
        is_low: geometry.is_card_below_link(place),
        is_compact: !has_card,
        store: store.map(without_timestamps),
        status: state.process_state(id),
        voters: store.map_or_else(Vec::new, |store| state.voters_seen_by(store)),
        voter_set: joint::voter_set_label(cx, id),
        mark: state.store_mark(id),
        violated_index: state.violated_index(),
        tool: state.stage.partition.tool,
        is_selected: state.stage.selected == Some(id),
        is_far: state.stage.partition.far_side.contains(&id),
        is_pressed: state.is_store_button_pressed(id),
        is_lab_run,
        shows_bug: !state.is_guessing_bug(),
        is_in_memory: matches!(state.storage.disks, Some(protocol::DiskKind::Memory { .. })),
        writes: writes.get(&id).into_iter().flatten().copied().collect(),
        max_writes: writes.values().flatten().copied().fold(8, u32::max),
        chips: store.filter(|_| has_chips).map(|store| ruler::render_region_chips(cx, store)),
        lab_notes: (is_lab_run || store.is_none())
            .then(|| lab::render_store_notes(cx, id))
            .flatten(),
    };
    cx.keyed_memo(id.get(), card)
}

#[derive(PartialEq)]
pub(super) struct StoreCard {
    pub(super) place: Place,
    /// The scale factor of the dial.
    pub(super) scale: f64,
    /// The width of the card, in pixels.
    width: f64,
    is_low: bool,
    /// Whether a short label replaces the card.
    is_compact: bool,
    /// The store's state, or `None` before the first frame.
    pub(super) store: Option<StoreFrame>,
    /// The process state, including the effect of pending actions.
    pub(super) status: Option<ProcessStatus>,
    /// The voters in the configuration of the store's peer.
    pub(super) voters: Vec<StoreId>,
    voter_set: Option<String>,
    pub(super) mark: Option<Mark>,
    violated_index: Option<LogIndex>,
    tool: Tool,
    pub(super) is_selected: bool,
    is_far: bool,
    is_pressed: bool,
    /// Whether this is one of the user's own servers.
    is_lab_run: bool,
    shows_bug: bool,
    is_in_memory: bool,
    /// Samples of the disk writes per second, and the value of a full bar.
    writes: Vec<u32>,
    max_writes: u32,
    chips: Option<Html>,
    lab_notes: Option<Html>,
}

impl PureComponent for StoreCard {
    fn render(&self, cx: Ui<'_>) -> Html {
        render_button(cx, self)
    }
}

fn render_button(cx: Ui<'_>, card: &StoreCard) -> Html {
    let (place, frame, mark) = (card.place, card.store.as_ref(), card.mark);
    let (id, far, selected) = (place.store, card.is_far, card.is_selected);
    let side = match place.side {
        Side::Right => "side-r",
        Side::TopRight => "side-tr",
        Side::Left => "side-l",
        Side::Below => "side-b",
    };
    let low = card.is_low.then_some("is-low");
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
    html! {
        <button type="button" data-testid="store"
            class={classes!("store", side, selected.then_some("is-sel"), far.then_some("is-far"),
                mark.map(mark_css_class), low)}
            style={format!("transform:translate({}px,{}px);--ds:{};--card:{}px", px(place.at.x),
                px(place.at.y), decimals(card.scale, 3), px(card.width))}
            aria-pressed={bool_attr(card.is_pressed)}
            data-store={id.get().to_string()} data-far={bool_attr(far)}
            data-mark={mark.map(mark_css_class)}
            data-role={frame.map(role_name)}
            data-peer={frame.map(|store| {
                store.peer.map(|peer| peer.get().to_string()).unwrap_or_default()
            })}
            data-life={frame.map(|store| variants::process_state_name(&store.status))}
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
            ondblclick={(card.tool == Tool::Select).then_some(on_double_click)}>
            { render_dial(card) }
            { render_violation_entry(frame, card.violated_index) }
            if card.is_compact { { render_compact_label(cx, card) } }
            else { { render_card(cx, card) } }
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
fn render_violation_entry(store: Option<&StoreFrame>, index: Option<LogIndex>) -> Html {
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
pub(crate) fn role_label<'a>(cx: impl Into<Ui<'a>>, frame: Option<&StoreFrame>) -> String {
    let cx = cx.into();
    match frame {
        None => cx.t("life-starting"),
        Some(store) if is_alive(&store.status) && store.peer.is_none() => cx.t("role-none"),
        Some(store) if is_alive(&store.status) && is_learner(store) => cx.t("role-learner"),
        Some(store) if is_alive(&store.status) => cx.t(variants::role_key(store.role)),
        Some(store) => cx.t(variants::process_state_key(&store.status)),
    }
}

/// Renders the store's term as text for screen readers only. It follows the visible text in the
/// button's accessible name, so that voice control users can still say what they see.
fn render_screen_reader_label(cx: Ui<'_>, frame: Option<&StoreFrame>) -> Html {
    let term = frame.map_or(0, |store| store.term.get());
    let text = cx.tr("store-term", [("term", term.to_string().into())]);
    html! { <span class="heard">{ text }</span> }
}

/// Renders the store's name and status below its dial. Small stages use this instead of the card.
fn render_compact_label(cx: Ui<'_>, card: &StoreCard) -> Html {
    let (id, frame) = (card.place.store, card.store.as_ref());
    let will_crash = frame.is_some_and(|store| store.crashes_at.is_some());
    html! {
        <span class="tag-under">
            <b>{ id.to_string() }</b>{ " " }{ role_label(cx, frame) }
            if let Some(store) = frame {
                <span aria-hidden="true">
                    if card.shows_bug { { injected_bugs::render_bug_badge(cx, store) } }
                </span>
            }
            if let Some((class, text)) = frame.and_then(|store| fault_note(cx, store)) {
                // Keep this label short: the full text for a scheduled crash would cover the dial.
                <small class={classes!("p-state", class)} title={text.clone()}>
                    { if will_crash { cx.t("store-card-crash-planned") } else { text } }
                </small>
            }
            if let Some(store) = frame.filter(|_| card.mark == Some(Mark::Difference)) {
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

fn render_card(cx: Ui<'_>, card: &StoreCard) -> Html {
    let (id, frame) = (card.place.store, card.store.as_ref());
    let alive = frame.is_some_and(|store| is_alive(&store.status));
    html! {
        <span class="store-card">
            <span class="p-top">
                <b class="p-name">{ id.to_string() }</b>
                <span class="p-role">
                    if let Some(store) = frame.filter(|_| alive) { { store_icon(store) } }
                    if alive { { role_label(cx, frame) } }
                </span>
                if let Some((class, text)) = status_note(cx, card) {
                    <span class={classes!("p-state", class)}>{ text }</span>
                }
                if let Some(text) = card.voter_set.clone() {
                    <span class="p-state" data-testid="voter-of">{ text }</span>
                }
            </span>
            if let Some(store) = frame.filter(|store| store.peer.is_some()) {
                <span class="p-idx" aria-hidden="true">
                    <span>{ cx.t("store-card-last") }{ " " }<b>{ store.last.index.get() }</b></span>
                    <span>{ cx.t("store-card-commit") }{ " " }<b>{ store.commit.get() }</b></span>
                    if let Some(vote) = store.vote.filter(|_| card.is_lab_run) {
                        <span>{ cx.t("field-vote") }{ " " }<b>{ vote.to_string() }</b></span>
                    }
                </span>
            }
            <span class="p-more" aria-hidden="true">
                { card.chips.clone() }
                // The disks of the user's servers are not tracked.
                if let Some(store) = frame.filter(|_| !card.is_lab_run) {
                    { render_stop_reason(cx, store) }
                    if card.shows_bug { { injected_bugs::render_bug_badge(cx, store) } }
                    { render_disk_status(cx, card, store) }
                }
                { card.lab_notes.clone() }
            </span>
        </span>
    }
}

/// The CSS class and the text of a note about an abnormal store state, or `None` if there is none.
fn status_note(cx: Ui<'_>, card: &StoreCard) -> Option<(&'static str, String)> {
    let Some(store) = &card.store else {
        return Some(("", cx.t("life-starting")));
    };
    let life = card.status.as_ref().unwrap_or(&store.status);
    let class = match life {
        ProcessStatus::Up => return fault_note(cx, store),
        ProcessStatus::Starting => "",
        ProcessStatus::Late | ProcessStatus::Paused => "warn",
        ProcessStatus::Crashed | ProcessStatus::Stopped(_) => "bad",
    };
    Some((class, cx.t(variants::process_state_key(life))))
}

/// A note about a scheduled crash or, failing that, clock drift.
fn fault_note(cx: Ui<'_>, store: &StoreFrame) -> Option<(&'static str, String)> {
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
fn clock_note(cx: Ui<'_>, store: &StoreFrame) -> Option<(&'static str, String)> {
    let ClockRate { numer: ahead, denom: of } = store.clock_rate;
    let key = match ahead.cmp(&of) {
        Ordering::Less => "store-card-slow-clock",
        Ordering::Equal => return None,
        Ordering::Greater => "store-card-fast-clock",
    };
    Some(("warn", cx.t(key)))
}

fn render_stop_reason(cx: Ui<'_>, store: &StoreFrame) -> Html {
    let ProcessStatus::Stopped(stop) = &store.status else {
        return Html::default();
    };
    let text = cx.format(&variants::describe_stop_reason(stop));
    html! { <span class="p-stop" title={text.clone()}>{ text }</span> }
}

fn render_disk_status(cx: Ui<'_>, card: &StoreCard, store: &StoreFrame) -> Html {
    if store.disk_full {
        return html! {
            <span class="p-disk is-full">
                { icon("disk") }<span>{ cx.t("store-card-disk-full") }</span>
            </span>
        };
    }
    if card.is_in_memory {
        return html! {
            <span class="p-disk ram">{ icon("memory") }<span>{ cx.t("disks-memory") }</span></span>
        };
    }
    let writing = store.writing.is_some().then_some("is-writing");
    html! {
        <span class={classes!("p-disk", writing)}>
            { icon("disk") }
            { render_write_rate_chart(&card.writes, card.max_writes) }
            <span>
                { cx.tr("store-card-writes",
                    [("rate", store.writes_per_second.to_string().into())]) }
            </span>
        </span>
    }
}

fn render_write_rate_chart(samples: &[u32], most: u32) -> Html {
    let bar = |(at, sample): (usize, &u32)| {
        let height = 1.0 + 11.0 * f64::from(*sample) / f64::from(most);
        html! {
            <rect x={(at * 4).to_string()} y={px(12.0 - height)} width="3"
                height={px(height)} />
        }
    };
    html! {
        <svg class="bars" width="44" height="12" aria-hidden="true">
            { for samples.iter().enumerate().map(bar) }
        </svg>
    }
}
