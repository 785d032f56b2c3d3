//! Opens a student's program.

use i18n::message;
use lab_protocol::view::FileStatus;
use ui::{FileButton, Icon, RichText, hooks::use_translation};
use yew::prelude::*;

use crate::{controls::Busy, worker::use_worker};

#[derive(Properties, PartialEq)]
pub(crate) struct ProgramButtonProps {
    pub(crate) label: AttrValue,
}

#[component]
pub(crate) fn ProgramButton(props: &ProgramButtonProps) -> Html {
    let worker = use_worker();
    let onchoose = Callback::from(move |file| worker.open(&file));
    html! { <FileButton test_id="lab-file" {onchoose}>{ &props.label }</FileButton> }
}

/// The progress of opening a file, or why it was rejected.
#[component]
pub(crate) fn ProgramStatus() -> Html {
    let t = use_translation();
    let status = use_context::<Option<FileStatus>>().flatten();
    match &status {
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
