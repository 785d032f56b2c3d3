//! The lists in *Learn* and *Debug my lab*.

use app_logic::Msg;
use yew::prelude::*;

use crate::{features::lessons::PageLink, hooks::use_dispatch};

#[derive(Properties, PartialEq)]
pub(super) struct SectionProps {
    pub(super) title: AttrValue,
    pub(super) children: Html,
}

/// A heading above a list of [`Entry`]s.
#[component]
pub(super) fn Section(props: &SectionProps) -> Html {
    html! {
        <section class="catalog">
            <h3 class="catalog__heading">{ &props.title }</h3>
            <ul class="catalog__list">{ props.children.clone() }</ul>
        </section>
    }
}

/// What opens an [`Entry`].
#[derive(Clone, PartialEq)]
pub(super) enum Opens {
    Url(AttrValue),
    Msg(Msg),
}

#[derive(Properties, PartialEq)]
pub(super) struct EntryProps {
    pub(super) opens: Opens,
    pub(super) title: AttrValue,
    /// A second line below the title.
    #[prop_or_default]
    pub(super) detail: Option<AttrValue>,
    /// A short text beside the title.
    #[prop_or_default]
    pub(super) note: Option<AttrValue>,
    #[prop_or_default]
    pub(super) is_current: bool,
    #[prop_or_default]
    pub(super) test_id: Option<AttrValue>,
}

#[component]
pub(super) fn Entry(props: &EntryProps) -> Html {
    let dispatch = use_dispatch();
    let content = html! {
        <>
            <b class="catalog__title">{ &props.title }</b>
            if let Some(note) = &props.note {
                <span class="catalog__note">{ note }</span>
            }
            if let Some(detail) = &props.detail {
                <span class="catalog__detail">{ detail }</span>
            }
        </>
    };
    let control = match &props.opens {
        Opens::Url(url) => html! {
            <PageLink class="catalog__item" {url} test_id={&props.test_id}
                      is_current={props.is_current}>
                { content }
            </PageLink>
        },
        Opens::Msg(msg) => html! {
            <button type="button" class="catalog__item" data-testid={&props.test_id}
                    onclick={dispatch.on(msg.clone())}>
                { content }
            </button>
        },
    };
    html! { <li>{ control }</li> }
}
