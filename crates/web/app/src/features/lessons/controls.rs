//! The playground's operations, for readers who want to leave the lesson's path.

use app_logic::features::challenges::shows_challenge;
use yew::prelude::*;

use crate::{features::operations::Toolbar, hooks::use_selector};

/// The toolbar, on request or at the last step of a lesson. A challenge always needs it.
#[component]
pub fn LessonControls() -> Html {
    let is_shown = *use_selector(|page| page.lessons.shows_controls || shows_challenge(page));
    html! {
        if is_shown {
            <div class="lesson-controls"><Toolbar horizontal=true /></div>
        }
    }
}
