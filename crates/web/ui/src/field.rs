//! Form fields.

use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use super::Icon;
use crate::{browser, files};

/// The value of the `<input>`, `<textarea>` or `<select>` that fired `event`.
#[must_use]
pub fn field_value(event: &Event) -> String {
    let value = event.target().and_then(|field| browser::property(&field, "value").as_string());
    value.unwrap_or_default()
}

/// Whether the checkbox that fired `event` is checked.
#[must_use]
pub fn is_checked(event: &Event) -> bool {
    event.target_dyn_into::<HtmlInputElement>().is_some_and(|checkbox| checkbox.checked())
}

#[derive(Properties, PartialEq)]
pub struct FileButtonProps {
    pub onchoose: Callback<File>,
    /// The file extensions that the picker offers, such as `.toml,.raftrec`.
    #[prop_or_default]
    pub accept: Option<AttrValue>,
    #[prop_or_default]
    pub test_id: Option<AttrValue>,
    /// Replaces the look of a button, for example with that of a menu item.
    #[prop_or(classes!("button"))]
    pub class: Classes,
    pub children: Html,
}

/// A button that opens the browser's file picker.
#[component]
pub fn FileButton(props: &FileButtonProps) -> Html {
    let onchoose = props.onchoose.clone();
    let onchange = Callback::from(move |event: Event| {
        for file in files::take_chosen(&event) {
            onchoose.emit(file);
        }
    });
    html! {
        <label class={classes!("file-button", props.class.clone())}>
            <Icon name="file" />
            { props.children.clone() }
            <input type="file" class="file-button__input" accept={&props.accept}
                data-testid={&props.test_id} {onchange} />
        </label>
    }
}
