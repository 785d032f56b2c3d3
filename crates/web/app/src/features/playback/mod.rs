//! The controls for virtual time, and for moving through the past of a run or a recording.

mod bar;
mod clock;
mod in_the_past;
mod job;
mod outage;
mod past;
mod run_heading;
mod scrubber;
mod speed;
mod transport;
mod waypoints;

use app_logic::Overlay;
use yew::prelude::*;

use self::in_the_past::InThePast;

use self::job::JobProgress;
pub use self::{
    bar::PlaybackBar,
    clock::{Clock, RunStatus, Slowdown},
    outage::OutageLinks,
    past::PastActions,
    run_heading::RunHeading,
    speed::SpeedButton,
    transport::{PlayButton, StepButton},
    waypoints::WaypointButtons,
};
use crate::hooks::use_selector;

/// The question about an action in the past, and the progress of a long replay.
#[component]
pub fn PlaybackDialogs() -> Html {
    let dialog = match &*use_selector(|page| page.overlay.clone()) {
        Some(Overlay::InThePast(actions)) => html! { <InThePast actions={actions.clone()} /> },
        _ => Html::default(),
    };
    html! {
        <>
            { dialog }
            <JobProgress />
        </>
    }
}
