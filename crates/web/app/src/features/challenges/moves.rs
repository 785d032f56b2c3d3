//! Help with the next move: hints, and the buttons that play the clock.

use app_logic::{Msg, commands, text::localize};
use i18n::message;
use types::id::StoreId;
use ui::{Announcement, Button, RichText};
use yew::prelude::*;

use super::ViewProps;
use crate::hooks::{use_dispatch, use_reveal, use_selector, use_translation};

#[component]
pub(super) fn Hints(ViewProps { view }: &ViewProps) -> Html {
    let t = use_translation();
    let count = view.hints.len();
    let latest = use_reveal((count > 0).then_some(count));
    let hints = (1_usize..).zip(&view.hints).map(|(number, hint)| {
        let node = if number == count { latest.clone() } else { NodeRef::default() };
        // Without a key, Yew reuses the last hint's text nodes, which a translator has replaced.
        html! {
            <p key={number} ref={node} data-testid="hint">
                <b>{ t.t(message!("challenge-hint-number", number)) }</b>{ " " }
                <RichText text={localize(&t, hint)} />
            </p>
        }
    });
    let spoken = view.hints.last().map(|hint| localize(&t, hint));
    html! {
        <>
            <Announcement text={spoken.unwrap_or_default()} />
            <div class="challenge__hints">{ for hints }</div>
        </>
    }
}

/// Election timers are usually too slow to expire in a challenge, so the user picks the store.
#[component]
pub(super) fn Elections(ViewProps { view }: &ViewProps) -> Html {
    let t = use_translation();
    html! {
        if !view.candidates.is_empty() {
            <div class="challenge__elections" translate="no" role="group"
                aria-label={t.t(view.elections_label)}>
                <span class="challenge__prompt">{ t.t(view.elections_label) }</span>
                for &store in &view.candidates {
                    <Candidate key={store.to_string()} {store} />
                }
            </div>
        }
    }
}

#[derive(Properties, PartialEq)]
struct CandidateProps {
    store: StoreId,
}

#[component]
fn Candidate(&CandidateProps { store }: &CandidateProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let command = commands::CAMPAIGN.on(store);
    let reason = *use_selector(move |page| command.availability(page).err());
    html! {
        <Button small=true test_id={format!("campaign-{store}")}
            disabled_reason={reason.map(|reason| AttrValue::from(t.t(reason.key())))}
            onclick={dispatch.on(Msg::Run(command))}>
            { store.to_string() }
        </Button>
    }
}
