//! A button that copies text to the clipboard.

use i18n::key;
use yew::{platform::spawn_local, prelude::*};

use super::{Button, Variant};
use crate::{browser, hooks::use_translation};

#[derive(Properties, PartialEq)]
pub struct CopyButtonProps {
    pub text: AttrValue,
    /// Replaces the default label, "Copy".
    #[prop_or_default]
    pub label: Option<AttrValue>,
    #[prop_or_default]
    pub variant: Variant,
    #[prop_or_default]
    pub small: bool,
    pub test_id: AttrValue,
}

/// The outcome of the last click.
struct Attempt {
    text: AttrValue,
    is_copied: bool,
}

/// Its label shows whether copying worked. Browsers refuse it on plain HTTP and in some frames.
#[component]
pub fn CopyButton(props: &CopyButtonProps) -> Html {
    let t = use_translation();
    let attempt = use_state(|| None);
    let onclick = use_callback((props.text.clone(), attempt.setter()), |_, (text, attempt)| {
        let (text, attempt) = (text.clone(), attempt.clone());
        spawn_local(async move {
            let is_copied = browser::copy(&text).await;
            attempt.set(Some(Attempt { text, is_copied }));
        });
    });
    let (icon, label) = match attempt.as_ref().filter(|attempt| attempt.text == props.text) {
        Some(Attempt { is_copied: true, .. }) => ("check", t.t(key!("copied")).into()),
        Some(Attempt { is_copied: false, .. }) => ("warn", t.t(key!("copy-blocked")).into()),
        None => ("double", props.label.clone().unwrap_or_else(|| t.t(key!("copy")).into())),
    };
    html! {
        <Button variant={props.variant} small={props.small} test_id={&props.test_id} {icon}
            {onclick}>
            <span role="status">{ label }</span>
        </Button>
    }
}
