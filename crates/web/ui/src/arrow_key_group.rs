//! A list whose buttons share one tab stop.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::focus;

#[derive(Debug, Properties, PartialEq)]
pub struct ArrowKeyGroupProps {
    pub children: Html,
}

/// Gives all buttons among its children a single tab stop. The arrow keys, Home and End move the
/// focus between them.
#[component]
pub fn ArrowKeyGroup(props: &ArrowKeyGroupProps) -> Html {
    let group = use_node_ref();
    use_effect({
        let group = group.clone();
        move || update_tab_stop(&controls(&group))
    });
    let onkeydown = {
        let group = group.clone();
        move |event: KeyboardEvent| {
            if focus::move_with_arrows(&event, &group, "button").is_some() {
                update_tab_stop(&controls(&group));
            }
        }
    };
    html! { <div ref={group} {onkeydown}>{ props.children.clone() }</div> }
}

fn controls(group: &NodeRef) -> Vec<HtmlElement> {
    let nodes = group.cast::<Element>().and_then(|group| group.query_selector_all("button").ok());
    let Some(nodes) = nodes else {
        return Vec::new();
    };
    (0..nodes.length()).filter_map(|index| nodes.get(index)?.dyn_into().ok()).collect()
}

fn has_focus(control: &HtmlElement) -> bool {
    control.matches(":focus").unwrap_or(false)
}

fn update_tab_stop(controls: &[HtmlElement]) {
    let stop = controls.iter().position(has_focus).unwrap_or(0);
    for (index, control) in controls.iter().enumerate() {
        let tab_index = if index == stop { 0 } else { -1 };
        if control.tab_index() != tab_index {
            control.set_tab_index(tab_index);
        }
    }
}
