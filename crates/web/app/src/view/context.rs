//! The rendering context: state, localized text, and a callback for user actions.

use std::{ops::Deref, rc::Rc};

use types::id::StoreId;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::{
    i18n::{Arg, Locale, Message},
    platform::lab::Assets,
    state::State,
    update::Msg,
};

/// The context of the view functions that read the page's state.
#[derive(Clone, Copy)]
pub struct ViewContext<'a> {
    /// The state to show.
    pub state: &'a State,
    pub ui: Ui<'a>,
    /// The glossary, or `None` until the user first opens a glossary tooltip.
    pub terms: Option<&'a Locale>,
    /// The style sheet and translations of the *Run your own Raft* page.
    pub lab: &'a Assets,
}

impl ViewContext<'_> {
    /// The name shown next to a user action: "You", or a neutral name in recordings and lessons.
    #[must_use]
    pub fn actor_name(&self) -> String {
        let is_prepared = self.state.shows_recording() || self.state.shows_lesson();
        self.t(if is_prepared { "feed-someone" } else { "feed-you" })
    }
}

impl<'a> Deref for ViewContext<'a> {
    type Target = Ui<'a>;

    fn deref(&self) -> &Ui<'a> {
        &self.ui
    }
}

impl<'a> From<ViewContext<'a>> for Ui<'a> {
    fn from(cx: ViewContext<'a>) -> Self {
        cx.ui
    }
}

/// The context of memoized components, which must not read the page's state. Both fields are
/// compared by pointer, so replacing either one renders every component again.
#[derive(Clone, Copy)]
pub struct Ui<'a> {
    /// The translations for the current language.
    pub locale: &'a Rc<Locale>,
    /// Dispatches user actions.
    pub send: &'a Callback<Msg>,
}

impl Ui<'_> {
    /// Returns the translation for the locale key `key`.
    #[must_use]
    pub fn t(&self, key: &str) -> String {
        self.locale.t(key)
    }

    /// Returns the translation for the locale key `key`, with `args` filled into its placeholders.
    #[must_use]
    pub fn tr<const N: usize>(&self, key: &str, args: [(&'static str, Arg); N]) -> String {
        self.locale.tr(key, args)
    }

    /// Localizes a message.
    #[must_use]
    pub fn format(&self, sentence: &Message) -> String {
        self.locale.translate(sentence)
    }

    /// A listener that sends `msg`.
    #[must_use]
    pub fn on<E>(&self, msg: impl Into<Msg>) -> Callback<E> {
        let msg = msg.into();
        self.send.reform(move |_| msg.clone())
    }

    /// An `input` listener that dispatches the message that `make` builds from the field's text.
    #[must_use]
    pub fn on_input<M: Into<Msg>>(
        &self,
        make: impl Fn(String) -> M + 'static,
    ) -> Callback<InputEvent> {
        self.send.reform(move |event: InputEvent| {
            let field = event.target_dyn_into::<HtmlInputElement>();
            make(field.map(|field| field.value()).unwrap_or_default()).into()
        })
    }

    /// A `change` listener that dispatches the message that `make` builds from the value of a
    /// `<select>` or `<input>` element.
    #[must_use]
    pub fn on_change<M: Into<Msg>>(&self, make: impl Fn(String) -> M + 'static) -> Callback<Event> {
        self.send.reform(move |event: Event| {
            let field = event.target_dyn_into::<HtmlInputElement>();
            let text = match event.target_dyn_into::<HtmlSelectElement>() {
                Some(list) => Some(list.value()),
                None => field.map(|field| field.value()),
            };
            make(text.unwrap_or_default()).into()
        })
    }

    /// A checkbox listener that dispatches the message that `make` builds from the checked state.
    #[must_use]
    pub fn on_toggle<M: Into<Msg>>(&self, make: impl Fn(bool) -> M + 'static) -> Callback<Event> {
        self.send.reform(move |event: Event| {
            let box_ = event.target_dyn_into::<HtmlInputElement>();
            make(box_.is_some_and(|field| field.checked())).into()
        })
    }

    /// A `submit` listener that dispatches `msg` and prevents the browser's default form
    /// submission.
    #[must_use]
    pub fn on_submit(&self, msg: impl Into<Msg>) -> Callback<SubmitEvent> {
        let msg = msg.into();
        self.send.reform(move |event: SubmitEvent| {
            event.prevent_default();
            msg.clone()
        })
    }

    /// A listener that sends `msg` when the user presses Enter in a field.
    #[must_use]
    pub fn on_enter(&self, msg: impl Into<Msg>) -> Callback<KeyboardEvent> {
        let (send, msg) = (self.send.clone(), msg.into());
        Callback::from(move |event: KeyboardEvent| {
            // Ignore Enter during IME composition, where it confirms the composed text.
            if event.key() != "Enter" || event.is_composing() {
                return;
            }
            event.prevent_default();
            if !event.repeat() {
                send.emit(msg.clone());
            }
        })
    }
}

/// The CSS class that sets the color of a Raft term.
#[must_use]
pub fn term_class(term: types::raft::Term) -> &'static str {
    ["t0", "t1", "t2", "t3", "t4", "t5"][(term.get() % 6) as usize]
}

/// Renders a term number as a pill in the term's color.
pub fn term_pill(term: types::raft::Term) -> Html {
    html! { <span class={classes!("tpill", term_class(term))}>{ term.get() }</span> }
}

/// The names of `stores`, separated by spaces.
#[must_use]
pub fn join_store_names(stores: impl Iterator<Item = StoreId>) -> String {
    let names: Vec<String> = stores.map(|store| store.to_string()).collect();
    names.join(" ")
}

/// A store's id as an attribute value, or an empty string for `None`.
#[must_use]
pub fn store_id_attr(store: Option<StoreId>) -> String {
    store.map_or_else(String::new, |store| store.get().to_string())
}

/// Converts a boolean to the string value of an ARIA or `data-*` attribute.
#[must_use]
pub const fn bool_attr(on: bool) -> &'static str {
    if on { "true" } else { "false" }
}
