//! Long lists that grow on request, so that they need no scroll area of their own.

use i18n::key;
use yew::prelude::*;

use super::Button;
use crate::hooks::use_translation;

/// How many items a list shows at first.
const FIRST_PAGE: usize = 50;

/// How many items each click adds.
const PAGE: usize = 200;

/// How many items of a long list to render.
#[derive(Debug, Clone, PartialEq)]
pub struct ListLimit(UseStateHandle<usize>);

impl ListLimit {
    #[must_use]
    pub fn get(&self) -> usize {
        *self.0
    }
}

#[hook]
pub fn use_list_limit() -> ListLimit {
    ListLimit(use_state(|| FIRST_PAGE))
}

#[derive(Debug, Properties, PartialEq)]
pub struct ShowMoreProps {
    pub limit: ListLimit,
    /// The length of the whole list.
    pub total: usize,
}

/// A button that raises the limit, unless the whole list is shown.
#[component]
pub fn ShowMore(ShowMoreProps { limit, total }: &ShowMoreProps) -> Html {
    let t = use_translation();
    let onclick = {
        let limit = limit.clone();
        move |_| limit.0.set(limit.get() + PAGE)
    };
    html! {
        if *total > limit.get() {
            <div>
                <Button small=true test_id="show-more" {onclick}>{ t.t(key!("show-more")) }</Button>
            </div>
        }
    }
}
