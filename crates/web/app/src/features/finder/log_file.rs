//! Looks up a log file that is dropped on the dialog.

use app_logic::features::finder::FinderMsg;
use web_sys::File;
use yew::{platform::spawn_local, prelude::*};

use crate::{
    features::notices::notice_text,
    hooks::{use_dispatch, use_file_drop, use_selector, use_translation},
    platform::files,
};

/// Shows why the latest file cannot be read, until the text changes. The dialog would cover a
/// notice.
#[component]
pub(super) fn LogFile() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let error = use_state(|| None);
    let text_length = *use_selector(|page| page.finder.text.len());
    let set_error = error.setter();
    use_effect_with(text_length, move |_| set_error.set(None));

    let set_error = error.setter();
    use_file_drop(Callback::from(move |dropped: Vec<File>| {
        let Some(file) = dropped.into_iter().next() else { return };
        let (dispatch, set_error) = (dispatch.clone(), set_error.clone());
        spawn_local(async move {
            let result = files::read_text(&file).await;
            set_error.set(result.map(|text| dispatch.send(FinderMsg::Query(text))).err());
        });
    }));
    html! {
        if let Some(notice) = &*error {
            <p class="finder__error" role="alert" data-testid="finder-file-error">
                { notice_text(&t, notice) }
            </p>
        }
    }
}
