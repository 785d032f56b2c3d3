//! The event feed. Repeated events are collapsed into one line.

use protocol::Goal;
use types::{
    frame::{Frame, WhyTopic},
    id::{RegionId, StoreId},
    time::VirtualTime,
    view::FactBody,
};
use yew::prelude::*;

use crate::{
    i18n::{
        Arg, Message, facts,
        format::{format_seconds, group_digits},
        variants,
    },
    state::feed::{Filter, Kind, Line, Repeats, What},
    update::{DockMsg, Msg, PastMsg},
    view::{
        button::button,
        context::{Ui, ViewContext, store_id_attr, term_class},
        memo::PureComponent,
        select::Select,
        why,
    },
};

/// How many lines are shown at first, and how many more each click adds.
const INITIAL_LINE_COUNT: usize = 60;
const LINES_PER_PAGE: usize = 200;

/// Renders the controls that filter the feed by store and by event kind.
pub fn render_filters(cx: ViewContext<'_>) -> Html {
    let filter = cx.state.dock.filter;
    let by_store = cx.on_change(move |text| {
        let number: Option<u64> = text.parse().ok();
        let store = number.and_then(|number| StoreId::try_from(number).ok());
        Msg::Dock(DockMsg::Filter(Filter { store, ..filter }))
    });
    let by_kind = cx.on_change(move |text| {
        let kind = Kind::ALL.into_iter().find(|kind| kind.name() == text);
        Msg::Dock(DockMsg::Filter(Filter { kind, ..filter }))
    });
    let store = |store: StoreId| {
        html! { <option value={store.get().to_string()}>{ store.to_string() }</option> }
    };
    let kind = |kind: Kind| {
        let key = match kind {
            Kind::User => "feed-kind-yours",
            Kind::Elections => "feed-kind-elections",
            Kind::Log => "feed-kind-log",
            Kind::Members => "feed-kind-members",
        };
        html! { <option value={kind.name()}>{ cx.t(key) }</option> }
    };
    html! {
        <>
            <span class="dk-sub grow"></span>
            <Select id="feed-store" class="in fd-by" label={cx.t("feed-by-store")}
                value={store_id_attr(filter.store)} onchange={by_store}>
                <option value="">{ cx.t("feed-all-stores") }</option>
                { for cx.state.stores().into_iter().map(store) }
            </Select>
            <Select id="feed-kind" class="in fd-by" label={cx.t("feed-by-kind")}
                value={filter.kind.map_or("", Kind::name)} onchange={by_kind}>
                <option value="">{ cx.t("feed-all-kinds") }</option>
                { for Kind::ALL.into_iter().map(kind) }
            </Select>
        </>
    }
}

/// Renders the event feed, newest first.
pub fn render_feed(cx: ViewContext<'_>) -> Html {
    let filter = cx.state.dock.filter;
    let lines = cx.state.history.feed.lines.iter();
    let mut lines =
        lines.filter(|line| line.matches(filter) && !cx.state.reveals_bug(&line.what)).peekable();
    if lines.peek().is_none() {
        return html! { <p class="empty">{ cx.t("feed-empty") }</p> };
    }
    let shown = lines.by_ref().take(INITIAL_LINE_COUNT + filter.older);
    let shown: Vec<Html> = shown.map(|one| render_line(cx, one)).collect();
    let older =
        Msg::Dock(DockMsg::Filter(Filter { older: filter.older + LINES_PER_PAGE, ..filter }));
    html! {
        <ol class="feed" data-testid="feed" aria-label={cx.t("feed-title")} tabindex="0">
            { for shown }
            if lines.peek().is_some() {
                <li key="older" class="fd-older">
                    { button(cx, "btn sm", "feed-older", "", "feed-older", older) }
                </li>
            }
        </ol>
    }
}

/// Returns the actor of a line and what the actor did, or `None` if the line is only a notice.
pub fn describe_line(cx: ViewContext<'_>, frame: &Frame, line: &Line) -> Option<(String, Message)> {
    Some(match &line.what {
        What::Action(action) => (cx.actor_name(), variants::describe_action(action)),
        What::Links { blocked, unblocked } => {
            (cx.actor_name(), variants::describe_link_change(blocked, unblocked))
        }
        What::Fact(fact) => {
            (fact.store.to_string(), facts::describe(fact, frame, &cx.state.history.feed.peers))
        }
        What::Late(_) | What::Skipped(_) => return None,
    })
}

fn render_line(cx: ViewContext<'_>, line: &Line) -> Html {
    let Some(frame) = &cx.state.frame else {
        return Html::default();
    };
    let mut item = FeedItem { at: line.at, ..FeedItem::default() };
    item.text = match &line.what {
        What::Fact(fact) => {
            let (body, region) = (&fact.fact.body, fact.fact.region);
            let count = line.repeats.as_ref().map_or(1, |repeats| repeats.count);
            (item.id, item.store) = (Some("fact"), Some(fact.store));
            item.fact = Some((facts::variant_name(body), count));
            item.dot = facts::term(body).map(term_class);
            if frame.regions.len() > 1 && fact.fact.affected_region().is_some() {
                item.region = Some((region, cx.state.region_class(region)));
            }
            if body.is_explainable() && region == frame.region.id && fact.at <= frame.now {
                item.topic = Some(WhyTopic::Report(fact.store, fact.fact.cause));
            }
            match &line.repeats {
                Some(repeats) => repeated_event_text(cx, line, repeats),
                None => cx.format(&facts::describe(fact, frame, &cx.state.history.feed.peers)),
            }
        }
        What::Action(action) => cx.format(&variants::describe_action(action)),
        What::Links { blocked, unblocked } => {
            cx.format(&variants::describe_link_change(blocked, unblocked))
        }
        What::Late(store) => {
            (item.id, item.store) = (Some("late"), Some(*store));
            cx.t("feed-late")
        }
        What::Skipped(count) => {
            item.class = Some("is-skipped");
            cx.tr("feed-skipped", [("count", Arg::Count(*count))])
        }
    };
    if matches!(line.what, What::Action(_) | What::Links { .. }) {
        (item.id, item.class) = (Some("your-action"), Some("is-your-action"));
        (item.dot, item.actor) = (Some("you"), cx.actor_name());
    }
    cx.keyed_memo(line.number, item)
}

#[derive(Default, PartialEq)]
struct FeedItem {
    at: VirtualTime,
    /// The test id.
    id: Option<&'static str>,
    class: Option<&'static str>,
    /// The CSS class that colors the dot.
    dot: Option<&'static str>,
    store: Option<StoreId>,
    /// The name that is shown if there is no store.
    actor: String,
    /// The kind of fact, and how many times it occurred.
    fact: Option<(&'static str, u64)>,
    /// The affected region, and the CSS class of its color.
    region: Option<(RegionId, &'static str)>,
    text: String,
    topic: Option<WhyTopic>,
}

impl PureComponent for FeedItem {
    fn render(&self, cx: Ui<'_>) -> Html {
        let name = self.store.map_or_else(|| self.actor.clone(), |store| store.to_string());
        html! {
            <li class={self.class} data-testid={self.id}
                data-store={self.store.map(|store| store.get().to_string())}
                data-count={self.fact.map(|(_, count)| count.to_string())}
                data-fact={self.fact.map(|(kind, _)| kind)}
                onclick={cx.on(PastMsg::GoTo(Goal::Time(self.at)))}>
                { render_time(cx, self.at) }
                <i class={classes!("fd-dot", self.dot)} aria-hidden="true"></i>
                <b>{ name }</b>
                <span>
                    if let Some((region, color)) = self.region {
                        <em class={classes!("fd-region", color)}>{ region.to_string() }</em>
                    }
                    { self.text.clone() }
                    if let Some(topic) = self.topic { { " " }{ why::render_why_button(cx, topic) } }
                </span>
            </li>
        }
    }
}

/// The text for an event that happened several times.
fn repeated_event_text(cx: ViewContext<'_>, line: &Line, repeats: &Repeats) -> String {
    let (What::Fact(last), Some(frame)) = (&line.what, &cx.state.frame) else {
        return String::new();
    };
    let count = group_digits(repeats.count);
    let terms = [&repeats.first, last].map(|fact| facts::term(&fact.fact.body));
    let is_campaign = matches!(
        &last.fact.body,
        FactBody::Raft(types::raft::RaftFact::RoleChanged {
            role: types::raft::Role::Candidate,
            ..
        })
    );
    if let ([Some(from), Some(to)], true) = (terms, is_campaign) {
        return cx.tr(
            "feed-campaigned",
            [
                ("count", count.into()),
                ("from", from.get().to_string().into()),
                ("to", to.get().to_string().into()),
            ],
        );
    }
    let text = cx.format(&facts::describe(last, frame, &cx.state.history.feed.peers));
    let until = format_seconds(last.at.get());
    cx.tr(
        "feed-repeated",
        [("words", text.into()), ("count", count.into()), ("until", until.into())],
    )
}

/// Renders an event's timestamp. Clicking anywhere in the event's line seeks to that time.
fn render_time(cx: Ui<'_>, at: VirtualTime) -> Html {
    html! {
        <button type="button" class="fd-time" data-testid="feed-moment"
            data-at={at.get().to_string()} title={cx.t("feed-show")}>
            { format_seconds(at.get()) }
        </button>
    }
}
