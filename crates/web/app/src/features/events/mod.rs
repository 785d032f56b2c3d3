//! The list of what has happened, newest first.

mod filters;

use app_logic::{
    features::{
        events::{Author, EventView},
        playback::PlayerMsg,
    },
    text::format::format_seconds,
};
use i18n::key;
use protocol::Goal;
use ui::{ArrowKeyGroup, ShowMore, use_list_limit};
use yew::prelude::*;

use self::filters::Filters;
use crate::{
    features::{steps::StepsButton, term_class},
    hooks::{use_dispatch, use_selector, use_translation},
};

#[component]
pub fn EventsTab() -> Html {
    let t = use_translation();
    let limit = use_list_limit();
    let count = limit.get();
    // One extra event reveals whether there are more.
    let events = use_selector(move |page| EventView::list(page, count + 1));
    html! {
        <div class="events">
            <Filters />
            if events.is_empty() {
                <p class="muted">{ t.t(key!("feed-empty")) }</p>
            } else {
                <ArrowKeyGroup>
                    <ol class="events__list" data-testid="feed"
                        aria-label={t.t(key!("feed-title"))}>
                        for event in events.iter().take(count) {
                            <Line key={event.number} event={event.clone()} />
                        }
                    </ol>
                </ArrowKeyGroup>
            }
            <ShowMore {limit} total={events.len()} />
        </div>
    }
}

#[derive(Debug, Properties, PartialEq)]
struct LineProps {
    event: EventView,
}

#[component]
fn Line(LineProps { event }: &LineProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let (test_id, store) = match event.author {
        Author::Store(store) => (Some("fact"), Some(store)),
        Author::LateStore(store) => (Some("late"), Some(store)),
        Author::User | Author::Client | Author::Script => (Some("your-action"), None),
        Author::Page => (None, None),
    };
    let is_action = matches!(event.author, Author::User | Author::Client | Author::Script);
    let class = classes!(
        "events__line",
        is_action.then_some("events__line--action"),
        event.is_later.then_some("events__line--later"),
    );
    html! {
        <li {class} data-testid={test_id} data-store={store.map(|store| store.get().to_string())}
            data-fact={event.fact} data-count={event.count.to_string()}>
            <button type="button" class="events__time mono" data-testid="feed-moment"
                data-at={event.at.get().to_string()} title={t.t(key!("feed-show"))}
                onclick={dispatch.on(PlayerMsg::GoTo(Goal::Time(event.at)))}>
                { format_seconds(event.at.get()) }
            </button>
            <span class={classes!("events__dot", event.term.map(term_class))} />
            <span>
                if event.is_later {
                    <span class="badge" data-testid="feed-later">{ t.t(key!("feed-later")) }</span>
                    { " " }
                }
                <b>{ t.format_arg(&event.author.name()) }</b>{ " " }
                if let Some(region) = event.region {
                    <span class="badge">{ region.to_string() }</span>{ " " }
                }
                { t.translate(&event.text) }
                if let Some(subject) = event.subject.clone() {
                    { " " }<StepsButton {subject} />
                }
            </span>
        </li>
    }
}
