//! Receives the files that the user drops on the page.

use wasm_bindgen::JsCast;
use web_sys::File;
use yew::prelude::*;

use super::use_window_event;
use crate::files;

/// Passes the files that are dropped anywhere on the page to `ondrop`.
#[hook]
pub fn use_file_drop(ondrop: Callback<Vec<File>>) {
    // By default, the browser would navigate to the dropped file.
    use_window_event("dragover", |event| {
        if dragged_files(event).is_some() {
            event.prevent_default();
        }
    });
    use_window_event("drop", move |event| {
        if let Some(files) = dragged_files(event) {
            event.prevent_default();
            ondrop.emit(files);
        }
    });
}

/// Returns `None` if something other than files is dragged, such as text. The list is empty until
/// the drop.
fn dragged_files(event: &Event) -> Option<Vec<File>> {
    let data = event.unchecked_ref::<DragEvent>().data_transfer()?;
    let has_files = data.types().includes(&"Files".into(), 0);
    has_files.then(|| files::to_vec(data.files()))
}
