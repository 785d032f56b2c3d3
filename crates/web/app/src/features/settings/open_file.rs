//! Opens a recording, a scenario or a program from the user's computer.

use app_logic::Msg;
use i18n::key;
use ui::FileButton;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    hooks::{use_dispatch, use_translation},
    platform::files,
};

#[derive(Properties, PartialEq)]
pub struct OpenFileProps {
    #[prop_or(classes!("button"))]
    pub class: Classes,
}

#[component]
pub fn OpenFile(props: &OpenFileProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let onchoose = Callback::from(move |file| {
        // The menu would cover the result.
        dispatch.send(Msg::Close);
        let dispatch = dispatch.clone();
        spawn_local(async move { dispatch.send(files::open(file).await) });
    });
    html! {
        <FileButton class={props.class.clone()} test_id="open-file" {onchoose}>
            { t.t(key!("open-file-title")) }
        </FileButton>
    }
}
