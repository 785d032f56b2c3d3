//! Opens a student's program.

use i18n::message;
use lab_protocol::view::FileStatus;
use yew::prelude::*;

use super::controls::Busy;
use crate::{
    features::lessons::RichText,
    hooks::{use_dispatch, use_selector, use_translation},
    platform::files,
    ui::{FileButton, Icon},
};

#[derive(Properties, PartialEq)]
pub(super) struct ProgramButtonProps {
    pub(super) label: AttrValue,
}

#[function_component]
pub(super) fn ProgramButton(props: &ProgramButtonProps) -> Html {
    let dispatch = use_dispatch();
    let onchoose = dispatch.callback(files::open_in_lab);
    html! { <FileButton test_id="lab-file" {onchoose}>{ &props.label }</FileButton> }
}

/// The progress of opening a file, or why it was rejected.
#[function_component]
pub(super) fn ProgramStatus() -> Html {
    let t = use_translation();
    let status = use_selector(|page| page.lab.view.file.clone());
    match &*status {
        None => Html::default(),
        Some(FileStatus::Opening(name)) => html! {
            <Busy text={t.t(message!("start-opening", file = name.clone()))} />
        },
        Some(FileStatus::Waiting(text)) => html! { <Busy text={t.format_arg(text)} /> },
        Some(FileStatus::Failed(title, advice)) => html! {
            <p class="lab__note lab__note--error" role="alert" data-testid="lab-refused">
                <Icon name="warn" />
                <span>
                    <b>{ t.format_arg(title) }</b><br />
                    <RichText text={t.format_arg(advice)} />
                </span>
            </p>
        },
    }
}
