//! The frame that the *Store* and *Disk* tabs share.

use app_logic::features::{
    inspector::{InspectorMsg, StoreHeader},
    side_panel::{SidePanelMsg, Tab},
};
use i18n::key;
use ui::{Button, Icon};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Debug, Properties, PartialEq)]
pub(super) struct InspectorProps {
    pub tab: Tab,
    pub children: Html,
}

/// Names the selected store and says where it runs, above the content of a tab. The model polls
/// the store only while this component is mounted.
#[component]
pub(super) fn Inspector(props: &InspectorProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let header = use_selector(StoreHeader::new);
    use_effect_with((dispatch.clone(), props.tab), |(dispatch, tab)| {
        dispatch.send(InspectorMsg::Watch(Some(*tab)));
        let dispatch = dispatch.clone();
        move || dispatch.send(InspectorMsg::Watch(None))
    });
    let Some(header) = &*header else {
        return html! { <p class="muted">{ t.t(key!("inspector-empty")) }</p> };
    };
    html! {
        <section class="inspector" data-testid="inspector" aria-label={t.t(key!("inspector-label"))}
            data-store={header.store.get().to_string()}>
            <header class="inspector__header">
                <h2 class="inspector__name">{ header.store.to_string() }</h2>
                for badge in &header.badges {
                    <span class="badge" data-testid="inspector-badge"
                        title={t.translate(&badge.explanation)}>
                        if let Some(icon) = badge.icon {
                            <Icon name={icon} />
                        }
                        { t.t(badge.label) }
                    </span>
                }
            </header>
            if let Some(reason) = &header.stop_reason {
                <p class="inspector__note inspector__note--error" data-testid="inspector-stop">
                    { t.translate(reason) }
                </p>
            } else if let Some(error) = &header.query_error {
                <p class="inspector__note" data-testid="inspector-silent">{ t.translate(error) }</p>
            }
            if header.is_stale && props.tab == Tab::Store {
                <p class="inspector__note" data-testid="inspector-left">
                    { t.t(key!("inspector-last-said")) }
                    <Button small=true test_id="inspector-rows"
                        onclick={dispatch.on(SidePanelMsg::Open(Tab::Disk))}>
                        { t.t(key!("action-rows")) }
                    </Button>
                </p>
            }
            { props.children.clone() }
        </section>
    }
}
