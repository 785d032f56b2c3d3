use app_logic::{
    commands,
    features::{lessons::shows_lesson, playback::PlayerMsg},
};
use i18n::key;
use protocol::Goal;
use ui::{Button, IconButton, MenuItem, Variant};
use yew::prelude::*;

use super::{
    Clock, PastActions, PlayButton, RunStatus, Slowdown, SpeedButton, StepButton,
    scrubber::RunScrubber,
};
use crate::{
    features::{commands::CommandMenuItem, playback::WaypointButtons, timeline::Timeline},
    hooks::{use_dispatch, use_element_size, use_preference, use_selector, use_translation},
};

/// In a narrower bar, the less common actions move into the speed menu.
const MIN_WIDE_WIDTH: f64 = 600.0;

/// Play, step, the scrubber and the speed. *Timeline* expands the bar into the space-time diagram.
#[component]
pub fn PlaybackBar() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let bar = use_node_ref();
    let is_wide = use_element_size(&bar).width >= MIN_WIDE_WIDTH;
    let is_past = *use_selector(|page| page.session.player().is_some());
    // A lesson has its own *Back* and *Next*.
    let has_waypoints =
        *use_selector(|page| page.session.waypoint_position().is_some() && !shows_lesson(page));
    let (prefers_timeline, set_prefers_timeline) = use_preference("timeline", false);
    // A scenario about the load graphs opens the timeline without changing the preference.
    let needs_timeline = *use_selector(|page| page.session.needs_timeline());
    let choice = use_state(|| None);
    let is_expanded = choice.unwrap_or(prefers_timeline || needs_timeline);
    let toggle_timeline = Callback::from(move |_| {
        choice.set(Some(!is_expanded));
        set_prefers_timeline.emit(!is_expanded);
    });
    // The actions for the past wait for the end of a drag, or they would resize the scrubber under
    // the pointer.
    let drags_from_present = use_state(|| false);
    let ondrag = {
        let drags_from_present = drags_from_present.clone();
        Callback::from(move |is_dragging| drags_from_present.set(is_dragging && !is_past))
    };
    let shows_past = is_past && !*drags_from_present;
    let class = classes!(
        "playback__bar",
        is_past.then_some("playback__bar--past"),
        has_waypoints.then_some("playback__bar--stages")
    );

    html! {
        <section class="playback" aria-label={t.t(key!("transport-label"))} data-testid="playback">
            <div ref={bar} {class}>
                <PlayButton />
                if has_waypoints {
                    <WaypointButtons />
                } else {
                    if shows_past {
                        <IconButton icon="earlier" test_id="past-back"
                            label={t.t(key!("past-back"))}
                                    onclick={dispatch.on(PlayerMsg::GoTo(Goal::Back))} />
                    }
                    <StepButton />
                }
                <RunScrubber {ondrag} />
                <Clock />
                <Slowdown />
                if shows_past {
                    <PastActions />
                }
                <SpeedButton compact={shows_past || !is_wide}>
                    if is_past {
                        <CommandMenuItem command={commands::CONTINUE_FROM_PAST.command()} />
                    }
                    if !is_wide {
                        <MenuItem test_id="timeline-toggle" checked={Some(is_expanded)}
                            onclick={toggle_timeline.clone()}>
                            { t.t(key!("timeline-title")) }
                        </MenuItem>
                    }
                </SpeedButton>
                if is_wide {
                    <Button class="playback__expand" variant={Variant::Quiet} icon="chevron"
                        test_id="timeline-toggle" expanded={Some(is_expanded)}
                        onclick={toggle_timeline}>
                        { t.t(key!("timeline-title")) }
                    </Button>
                }
                <RunStatus />
            </div>
            if is_expanded {
                <Timeline />
            }
        </section>
    }
}
