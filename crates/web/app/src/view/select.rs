//! A controlled select element. Browsers keep showing the user's last choice regardless of the
//! options' `selected` attributes, so this component sets the element's value after each render.

use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// The properties of a [`Select`].
#[derive(Debug, PartialEq, Properties)]
pub struct SelectProps {
    /// The element's `data-testid`.
    pub id: AttrValue,
    /// The value of the selected option.
    pub value: AttrValue,
    /// The element's CSS classes.
    #[prop_or("in")]
    pub class: &'static str,
    /// The element's ARIA label, or `None` if another element labels it.
    #[prop_or_default]
    pub label: Option<AttrValue>,
    /// Called when the user chooses an option.
    pub onchange: Callback<Event>,
    pub children: Html,
}

/// A controlled `<select>` element.
#[derive(Debug, Default)]
pub struct Select {
    list: NodeRef,
}

impl Component for Select {
    type Message = ();
    type Properties = SelectProps;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        html! {
            <select ref={self.list.clone()} class={props.class} data-testid={props.id.clone()}
                data-value={props.value.clone()} title={props.label.clone()}
                aria-label={props.label.clone()} onchange={props.onchange.clone()}>
                { props.children.clone() }
            </select>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let value = ctx.props().value.as_str();
        if let Some(list) = self.list.cast::<HtmlSelectElement>()
            && list.value() != value
        {
            list.set_value(value);
        }
    }
}
