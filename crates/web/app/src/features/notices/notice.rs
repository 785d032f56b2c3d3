//! The frame of one notice.

use i18n::key;
use ui::{Icon, IconButton};
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct NoticeProps {
    pub(super) icon: AttrValue,
    pub(super) test_id: AttrValue,
    /// The `data-notice` attribute.
    #[prop_or_default]
    pub(super) kind: Option<AttrValue>,
    #[prop_or(AttrValue::Static("status"))]
    pub(super) role: AttrValue,
    pub(super) onclose: Callback<MouseEvent>,
    pub(super) children: Html,
}

#[component]
pub(super) fn Notice(props: &NoticeProps) -> Html {
    let t = use_translation();
    html! {
        <div class="notice" role={&props.role} data-testid={&props.test_id}
            data-notice={&props.kind}>
            <Icon name={&props.icon} class="notice__icon" />
            <div class="notice__body">{ props.children.clone() }</div>
            <IconButton icon="x" label={t.t(key!("close"))} small=true test_id="notice-close"
                onclick={&props.onclose} />
        </div>
    }
}
