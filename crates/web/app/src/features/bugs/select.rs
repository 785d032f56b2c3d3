//! The bug that is injected into a store.

use app_logic::{
    cluster::is_alive,
    features::{bugs::offers_demo, inspector::InspectorMsg},
    text::{Locale, injected_bugs},
};
use i18n::key;
use types::id::StoreId;
use ui::field_value;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::WatchItFail;
use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Properties, PartialEq)]
pub struct BugSelectProps {
    /// The selected store.
    pub store: StoreId,
    pub test_id: AttrValue,
}

#[derive(PartialEq)]
struct Injection {
    bug: Option<String>,
    /// Whether the store is running but has not applied the choice yet.
    is_pending: bool,
    /// The bug again, if its demo is offered.
    demo: Option<String>,
}

/// A list of the bugs that can be injected, with the symptom and the demo of the chosen one.
#[component]
pub fn BugSelect(props: &BugSelectProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let id = props.store;
    let injection = use_selector(move |page| {
        let store = page.cluster().store(id).filter(|_| !page.bugs.is_guessing(&page.session))?;
        let bug = page.cluster().injected_bug(store).map(str::to_owned);
        Some(Injection {
            is_pending: is_alive(&store.status) && bug != store.rules_in_force,
            demo: bug.clone().filter(|bug| offers_demo(page, bug)),
            bug,
        })
    });
    let value = injection.as_ref().as_ref().and_then(|injection| injection.bug.clone());
    let select = use_node_ref();
    // A browser keeps showing the user's choice, whatever the options' attributes say.
    use_effect({
        let (select, value) = (select.clone(), value.clone());
        move || {
            if let Some(select) = select.cast::<HtmlSelectElement>() {
                select.set_value(value.as_deref().unwrap_or_default());
            }
        }
    });
    let Some(injection) = &*injection else {
        return Html::default();
    };
    let onchange = dispatch.callback(|event: Event| {
        InspectorMsg::InjectBugHere(Some(field_value(&event)).filter(|bug| !bug.is_empty()))
    });
    html! {
        <div class="bug-select">
            <label class="bug-select__label">
                { t.t(key!("bugs-label")) }
                <select class="field bug-select__field" ref={select} data-testid={&props.test_id}
                    data-value={value.unwrap_or_default()} {onchange}>
                    { options(&t, injection.bug.as_deref()) }
                </select>
            </label>
            <p class="bug-select__symptom">
                if let Some(bug) = &injection.bug {
                    { injected_bugs::symptom(&t, bug) }
                } else {
                    { t.t(key!("bugs-explained")) }
                }
                if injection.is_pending {
                    { " " }<b>{ t.t(key!("bugs-waiting")) }</b>
                }
            </p>
            if let Some(bug) = &injection.demo {
                <WatchItFail bug={bug.clone()} />
            }
        </div>
    }
}

/// The list includes the store's bug even if only a scenario file can inject it.
fn options(t: &Locale, injected: Option<&str>) -> Html {
    let option = |bug: &str| {
        html! {
            <option value={bug.to_owned()} title={injected_bugs::symptom(t, bug)}>
                { t.translate(&injected_bugs::title(bug)) }
            </option>
        }
    };
    let unlisted = injected.filter(|bug| !injected_bugs::is_injectable(bug));
    html! {
        <>
            <option value="">{ t.t(key!("bugs-correct")) }</option>
            { unlisted.map(option) }
            for (heading, bugs) in injected_bugs::CHAPTERS {
                <optgroup label={t.t(heading)}>{ for bugs.iter().copied().map(option) }</optgroup>
            }
        </>
    }
}
