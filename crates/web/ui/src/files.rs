//! Files that the user chooses or saves.

use gloo_timers::callback::Timeout;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::prelude::*;
use web_sys::{Blob, Event, File, FileList, HtmlAnchorElement, HtmlInputElement, Url};
use yew::TargetCast;

use crate::browser;

/// How long the browser has to start a download, in milliseconds.
const DOWNLOAD_TIMEOUT_MS: u32 = 60_000;

/// Takes the files from the file input of a `change` event. The input is cleared, because choosing
/// a rebuilt file with the same name would otherwise fire no event.
#[must_use]
pub fn take_chosen(event: &Event) -> Vec<File> {
    let input: HtmlInputElement = event.target_unchecked_into();
    let files = to_vec(input.files());
    input.set_value("");
    files
}

/// Copies a live list of files.
#[must_use]
pub fn to_vec(list: Option<FileList>) -> Vec<File> {
    let Some(list) = list else { return Vec::new() };
    (0..list.length()).filter_map(|index| list.get(index)).collect()
}

/// Saves `bytes` as a file.
///
/// # Errors
///
/// Returns the browser's error, for example in a frame that may not download.
pub fn download_bytes(name: &str, bytes: &[u8]) -> Result<(), JsValue> {
    let options = web_sys::BlobPropertyBag::new();
    options.set_type("application/octet-stream");
    let parts = Array::of1(&Uint8Array::from(bytes));
    download_blob(name, &Blob::new_with_u8_array_sequence_and_options(&parts, &options)?)
}

/// Saves `blob` as a file.
///
/// # Errors
///
/// Returns the browser's error, for example in a frame that may not download.
pub fn download_blob(name: &str, blob: &Blob) -> Result<(), JsValue> {
    let url = Url::create_object_url_with_blob(blob)?;
    let link: HtmlAnchorElement = browser::document().create_element("a")?.unchecked_into();
    link.set_href(&url);
    link.set_download(name);
    link.click();
    Timeout::new(DOWNLOAD_TIMEOUT_MS, move || drop(Url::revoke_object_url(&url))).forget();
    Ok(())
}
