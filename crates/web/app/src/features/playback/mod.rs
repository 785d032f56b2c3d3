//! The controls for virtual time, and for moving through the past of a run or a recording.

mod bar;
mod clock;
mod job;
mod past;
mod run_heading;
mod scrubber;
mod speed;
mod transport;
mod until;

use app_logic::Overlay;
use yew::prelude::*;

pub use self::{
    bar::PlaybackBar,
    clock::Clock,
    clock::{RunStatus, Slowdown},
    past::PastActions,
    run_heading::{Chapters, Goal, RunHeading},
    speed::SpeedButton,
    transport::{PlayButton, StepButton},
};
use self::{job::JobProgress, until::UntilMenu};
use crate::hooks::use_selector;

/// The *Run until…* menu, and the progress of a long replay.
#[function_component]
pub fn PlaybackDialogs() -> Html {
    let is_until_open = use_selector(|model| model.session.overlay == Some(Overlay::UntilMenu));
    html! {
        <>
            if *is_until_open {
                <UntilMenu />
            }
            <JobProgress />
        </>
    }
}
