//! The buttons and paragraphs that the lab worker describes.

use lab_protocol::view::{self, Remark, Text};
use ui::{Button, Icon, RichText, hooks::use_translation};
use yew::prelude::*;

use crate::{appearance::playground_url, worker::use_worker};

#[derive(Properties, PartialEq)]
pub(crate) struct WorkerButtonProps {
    pub(crate) button: view::Button,
}

/// A button that sends a command to the lab worker.
#[component]
pub(crate) fn WorkerButton(props: &WorkerButtonProps) -> Html {
    let t = use_translation();
    let worker = use_worker();
    let view::Button { id, icon, label, command } = &props.button;
    html! {
        <Button icon={icon.to_string()} test_id={id.to_string()} onclick={worker.on(*command)}>
            { t.format_arg(label) }
        </Button>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ParagraphProps {
    pub(crate) text: Option<Text>,
    #[prop_or_default]
    pub(crate) class: Classes,
}

/// A paragraph with `code` spans. It renders nothing if the text is missing or empty.
#[component]
pub(crate) fn Paragraph(props: &ParagraphProps) -> Html {
    let t = use_translation();
    let text = props.text.as_ref().map(|text| t.format_arg(text)).unwrap_or_default();
    html! {
        if !text.is_empty() {
            <p class={props.class.clone()}><RichText {text} /></p>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct RemarkLineProps {
    pub(crate) remark: Remark,
}

/// A sentence, followed by a line of the program's output.
#[component]
pub(crate) fn RemarkLine(props: &RemarkLineProps) -> Html {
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
pub(crate) struct NoteProps {
    pub(crate) icon: AttrValue,
    pub(crate) children: Html,
}

#[component]
pub(crate) fn Note(props: &NoteProps) -> Html {
    html! {
        <p class="lab__note" role="status">
            <Icon name={&props.icon} />
            <span>{ props.children.clone() }</span>
        </p>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct BusyProps {
    pub(crate) text: AttrValue,
}

#[component]
pub(crate) fn Busy(props: &BusyProps) -> Html {
    html! {
        <p class="lab__busy" role="status">{ &props.text }<progress aria-hidden="true" /></p>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct FinderLinkProps {
    /// The text to look up.
    #[prop_or_default]
    pub(crate) symptom: AttrValue,
    pub(crate) children: Html,
}

/// Opens the playground's *My test fails* in another tab, so that the search continues in this one.
#[component]
pub(crate) fn FinderLink(props: &FinderLinkProps) -> Html {
    html! {
        <a class="button button--small" data-testid="lab-checklist" target="_blank"
            href={playground_url(Some(&props.symptom))}>
            <Icon name="search" />{ props.children.clone() }
        </a>
    }
}
