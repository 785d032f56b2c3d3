//! The way between the playground and *Run your own Raft*, a program of its own on the same page.
//! `www/own-raft.open.js` makes the object `ownRaft` that both know.

use js_sys::{Array, ArrayBuffer, Function, Reflect, Uint8Array};
use protocol::watched::FromOwnRaft;
use types::{
    codec,
    id::{RegionId, StoreId},
    time::VirtualTime,
};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use yew::Callback;

use crate::{
    platform::browser,
    update::{Msg, OwnRaftMsg},
};

/// Opens it with the files that the user dropped, or with its lesson. `send` gets what it asks for.
pub fn open(files: Option<&Array>, is_lesson: bool, send: &Callback<Msg>) {
    let files = files.map_or(JsValue::from(is_lesson), JsValue::from);
    let send = send.clone();
    let ask = Closure::<dyn Fn(ArrayBuffer)>::new(move |bytes: ArrayBuffer| {
        if let Ok(message) = codec::decode::<FromOwnRaft>(&Uint8Array::new(&bytes).to_vec()) {
            send.emit(Msg::OwnRaft(OwnRaftMsg::Asked(message)));
        }
    });
    // If the browser refuses the script, the place stays empty.
    let _ = browser::run_script("own-raft.open.js", |script| {
        Reflect::set(script, &"files".into(), &files)?;
        Reflect::set(script, &"ask".into(), &ask.into_js_value()).map(drop)
    });
}

/// A field of the object `ownRaft`; undefined if there is none.
#[must_use]
pub fn shared(name: &str) -> JsValue {
    let page = Reflect::get(&browser::window(), &"ownRaft".into());
    page.and_then(|page| Reflect::get(&page, &name.into()))
        .unwrap_or_default()
}

/// Tells it what the user's servers told: all lines, or only new ones.
pub fn show_lines(lines: &[u8], is_whole: bool) {
    if let Ok(show) = shared("showLines").dyn_into::<Function>() {
        let _ = show.call2(&JsValue::NULL, &Uint8Array::from(lines), &is_whole.into());
    }
}

/// Tells it which moment and region of its run the stage shows, and which server is selected there;
/// no moment if the stage shows no run.
pub fn show_time(shown: Option<(VirtualTime, RegionId)>, server: Option<StoreId>) {
    if let Ok(show) = shared("showTime").dyn_into::<Function>() {
        let number = |number: Option<u64>| {
            number.map_or(JsValue::UNDEFINED, |number| (number as f64).into())
        };
        let now = number(shown.map(|(now, _)| now.get()));
        let region = number(shown.map(|(_, region)| region.get()));
        let _ = show.call3(
            &JsValue::NULL,
            &now,
            &number(server.map(StoreId::get)),
            &region,
        );
    }
}
