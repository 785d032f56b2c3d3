//! Name-value lists for the inspector.

use types::frame::WhyTopic;
use yew::prelude::*;

use crate::{
    i18n::variants,
    update::PastMsg,
    view::{
        context::{Ui, ViewContext},
        explanation,
        memo::PureComponent,
    },
};

/// A name-value pair.
#[derive(PartialEq)]
pub struct Field {
    /// The field's id, used in HTML attributes. Defaults to the locale key without its prefix.
    pub id: &'static str,
    /// The locale key of the name.
    pub key: &'static str,
    /// The plain-text value, used in HTML attributes.
    pub value: String,
    /// The value as HTML.
    pub shown: Html,
    /// The value before the user's latest action, if it was different.
    pub old: Option<Html>,
    /// The *Why?* topic for a click on the value, if any.
    pub topic: Option<WhyTopic>,
}

impl Field {
    /// A field that shows its value as text.
    #[must_use]
    pub fn plain(key: &'static str, value: &impl ToString) -> Self {
        Self::with_html(key, value, html! { { value.to_string() } })
    }

    /// A field with a short note after its value.
    #[must_use]
    pub fn with_note(key: &'static str, value: &impl ToString, note: &str) -> Self {
        let shown = html! { <>{ value.to_string() }<small>{ format!(" {note}") }</small></> };
        Self::with_html(key, value, shown)
    }

    /// A field that displays custom HTML. `value` is used only in the `data-value` attribute.
    #[must_use]
    pub fn with_html(key: &'static str, value: &impl ToString, shown: Html) -> Self {
        Self {
            id: variants::strip_key_prefix(key),
            key,
            value: value.to_string(),
            shown,
            old: None,
            topic: None,
        }
    }

    /// Makes the value a button that asks *Why?* about `topic`.
    #[must_use]
    pub const fn with_why_topic(mut self, topic: WhyTopic) -> Self {
        self.topic = Some(topic);
        self
    }
}

impl PureComponent for Field {
    fn render(&self, cx: Ui<'_>) -> Html {
        html! {
            <div data-testid="field" data-field={self.id} data-value={self.value.clone()}
                class={self.old.as_ref().map(|_| "is-changed")}>
                <dt>{ explanation::glossary_term(cx, self.key) }</dt>
                <dd>
                    { render_old_value(self.old.clone()) }
                    if let Some(topic) = self.topic {
                        <button type="button" class="why-ask" title={cx.t("why-ask")}
                            data-testid={format!("why-{}", self.id)}
                            onclick={cx.on(PastMsg::WhyTopic(topic))}>
                            { self.shown.clone() }
                        </button>
                    } else {
                        { self.shown.clone() }
                    }
                </dd>
            </div>
        }
    }
}

/// Renders the value that a field had before it changed, to be followed by its new value.
pub fn render_old_value(old: Option<Html>) -> Html {
    old.map_or_else(Html::default, |old| html! { <><del>{ old }</del>{ " → " }</> })
}

/// Marks each of `fields` that has a different value in `before`.
pub fn mark_changes(fields: &mut [Field], before: Vec<Field>) {
    for old in before {
        let is_changed = |new: &&mut Field| new.id == old.id && new.value != old.value;
        if let Some(new) = fields.iter_mut().find(is_changed) {
            new.old = Some(old.shown);
        }
    }
}

/// Renders the fields in two columns, or in one column if `single_column` is set.
pub fn render_fields(cx: ViewContext<'_>, single_column: bool, list: Vec<Field>) -> Html {
    html! {
        <dl class={classes!("kv", single_column.then_some("one"))}>
            { for list.into_iter().map(|field| cx.memo(field)) }
        </dl>
    }
}

/// Renders a section heading with a right-aligned note.
pub fn render_heading(text: String, note: String) -> Html {
    html! { <h3>{ text }<span class="note">{ note }</span></h3> }
}
