//! Links to lessons and challenges.

use app_logic::Msg;
use yew::prelude::*;

use crate::hooks::use_dispatch;

#[derive(Properties, PartialEq)]
pub struct PageLinkProps {
    pub url: AttrValue,
    #[prop_or_default]
    pub class: Classes,
    #[prop_or_default]
    pub title: Option<AttrValue>,
    #[prop_or_default]
    pub is_current: bool,
    #[prop_or_default]
    pub test_id: Option<AttrValue>,
    pub children: Html,
}

/// A link that opens without a reload if it can, so that the user's cluster stays as it is.
#[component]
pub fn PageLink(props: &PageLinkProps) -> Html {
    let dispatch = use_dispatch();
    let url = props.url.clone();
    let onclick = move |event: MouseEvent| {
        let opens_elsewhere = event.ctrl_key() || event.meta_key() || event.shift_key();
        if url.starts_with('?') && !opens_elsewhere {
            event.prevent_default();
            dispatch.send(Msg::Navigate(url.to_string()));
        }
    };
    html! {
        <a class={props.class.clone()} href={&props.url} title={&props.title} {onclick}
           data-testid={&props.test_id} aria-current={props.is_current.then_some("page")}>
            { props.children.clone() }
        </a>
    }
}
