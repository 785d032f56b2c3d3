//! The buttons and paragraphs that the lab worker describes.

use lab_protocol::view::{self, Remark, Text};
use yew::prelude::*;

use crate::{
    features::lessons::RichText,
    hooks::{use_dispatch, use_translation},
    ui::{Button, Icon},
};

#[derive(Properties, PartialEq)]
pub(super) struct WorkerButtonProps {
    pub(super) button: view::Button,
}

/// A button that sends a command to the lab worker.
#[function_component]
pub(super) fn WorkerButton(props: &WorkerButtonProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let view::Button { id, icon, label, command } = &props.button;
    html! {
        <Button icon={icon.to_string()} test_id={id.to_string()} onclick={dispatch.on(*command)}>
            { t.format_arg(label) }
        </Button>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct ParagraphProps {
    pub(super) text: Option<Text>,
    #[prop_or_default]
    pub(super) class: Classes,
}

/// A paragraph with `code` spans. It renders nothing if the text is missing or empty.
#[function_component]
pub(super) fn Paragraph(props: &ParagraphProps) -> Html {
    let t = use_translation();
    let text = props.text.as_ref().map(|text| t.format_arg(text)).unwrap_or_default();
    html! {
        if !text.is_empty() {
            <p class={props.class.clone()}><RichText {text} /></p>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct RemarkLineProps {
    pub(super) remark: Remark,
}

/// A sentence, followed by a line of the program's output.
#[function_component]
pub(super) fn RemarkLine(props: &RemarkLineProps) -> Html {
    let t = use_translation();
    html! {
        <p class="lab__remark">
            if let Some(text) = &props.remark.text {
                { t.format_arg(text) }{ " " }
            }
            if let Some(output) = &props.remark.output {
                <code>{ output }</code>
            }
        </p>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct NoteProps {
    pub(super) icon: AttrValue,
    #[prop_or_default]
    pub(super) test_id: Option<AttrValue>,
    pub(super) children: Html,
}

#[function_component]
pub(super) fn Note(props: &NoteProps) -> Html {
    html! {
        <p class="lab__note" role="status" data-testid={&props.test_id}>
            <Icon name={&props.icon} />
            <span>{ props.children.clone() }</span>
        </p>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct BusyProps {
    pub(super) text: AttrValue,
}

#[function_component]
pub(super) fn Busy(props: &BusyProps) -> Html {
    html! {
        <p class="lab__busy" role="status">{ &props.text }<progress aria-hidden="true" /></p>
    }
}
