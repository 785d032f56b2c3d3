//! Opens the recordings, scenarios and programs that the user chooses or drops on the page.

use protocol::OtherRun;
use yew::prelude::*;

use crate::{
    platform::browser::{self, Chosen},
    update::{LabMsg, Msg, PastMsg},
    view::{context::Ui, icons::icon},
};

/// Renders the menu row that opens the browser's file picker.
pub fn render_row<'a>(cx: impl Into<Ui<'a>>) -> Html {
    let cx = cx.into();
    let open = chosen_files_handler(cx.send);
    let onchange =
        Callback::from(move |event: Event| browser::read_chosen_files(&event, open.clone()));
    html! {
        <label class="wl-row wl-file">
            { icon("file") }
            <span><b>{ cx.t("open-file-title") }</b>{ cx.t("open-file-more") }</span>
            { icon("chevron") }
            <input type="file" data-testid="open-file" {onchange} />
        </label>
    }
}

/// The handler for files that the user selected or dropped.
pub fn chosen_files_handler(send: &Callback<Msg>) -> impl Fn(Chosen) + Clone + 'static {
    let send = send.clone();
    move |chosen| {
        send.emit(match chosen {
            Chosen::Recording(bytes) => Msg::Past(PastMsg::Open(OtherRun::Recording(bytes))),
            Chosen::Scenario(text) => Msg::Past(PastMsg::OpenScenario(text)),
            Chosen::Program(files) => Msg::Lab(LabMsg::Open(Some(files))),
        });
    }
}
