//! Opens the files that the user drops on the page.

use web_sys::File;
use yew::{platform::spawn_local, prelude::*};

use super::{use_dispatch, use_file_drop};
use crate::platform::files;

/// Opens a dropped recording or scenario.
#[hook]
pub fn use_dropped_files() {
    let dispatch = use_dispatch();
    use_file_drop(Callback::from(move |dropped: Vec<File>| {
        let Some(file) = dropped.into_iter().next() else { return };
        let dispatch = dispatch.clone();
        spawn_local(async move { dispatch.send(files::open(file).await) });
    }));
}
