//! The bug that is injected into a store.

use app_logic::{cluster::is_alive, features::inspector::InspectorMsg, text::injected_bugs};
use i18n::key;
use types::id::StoreId;
use ui::field_value;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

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
}

/// A list of all bugs that can be injected, with the symptom of the chosen one.
#[function_component]
pub fn BugSelect(props: &BugSelectProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let id = props.store;
    let injection = use_selector(move |page| {
        let store = page.cluster().store(id).filter(|_| !page.bugs.is_guessing(&page.session))?;
        let bug = page.cluster().injected_bug(store).map(str::to_owned);
        Some(Injection { is_pending: is_alive(&store.status) && bug != store.rules_in_force, bug })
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
                    <option value="">{ t.t(key!("bugs-correct")) }</option>
                    { for injected_bugs::CHAPTERS.iter().map(|(heading, bugs)| html! {
                        <optgroup label={t.t(*heading)}>
                            { for bugs.iter().map(|bug| html! {
                                <option value={*bug} title={injected_bugs::symptom(&t, bug)}>
                                    { t.translate(&injected_bugs::title(bug)) }
                                </option>
                            }) }
                        </optgroup>
                    }) }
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
        </div>
    }
}
