//! Controls virtual time: play, pause, step, speed, and running until an event.

use frames::until::Until;
use protocol::{Goal, Run};

use crate::{
    features::{
        playback::PlayerMsg,
        request::{Context, Request, Requests},
    },
    run::{Session, speed::Speed},
};

/// The speeds that *faster* and *slower* step through, in thousandths of real time.
pub const SPEEDS: [u32; 6] = [10, 100, 500, 1_000, 4_000, 10_000];
/// Where the automatic speed lies among [`SPEEDS`]: about its average in an idle cluster.
const NOMINAL_AUTO_SPEED: u32 = 30;

/// A user action that controls virtual time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlaybackMsg {
    /// Delivers one event. If a past moment is shown, seeks to the next event instead.
    Step,

    /// Sets the speed, in thousandths of real time.
    Speed(u32),
    /// Lets the speed follow what the cluster is doing.
    AutoSpeed,
    /// Sets the next higher speed.
    Faster,
    /// Sets the next lower speed.
    Slower,
    /// Runs until the event occurs. If a past moment is shown, seeks to the next occurrence
    /// instead.
    Until(Until),
}

pub(crate) fn update(msg: PlaybackMsg, context: &Context, requests: &mut Requests) {
    let session = context.session;
    match msg {
        PlaybackMsg::Step if session.shows_state_before_reload() => {
            requests.push(PlayerMsg::GoLive);
            requests.push(Request::Run(Run::Step));
        }
        PlaybackMsg::Step if session.is_present() => requests.push(Request::Run(Run::Step)),
        PlaybackMsg::Step => requests.push(PlayerMsg::GoTo(Goal::Forward)),
        PlaybackMsg::Speed(permille) => requests.push(Request::Run(Run::Speed(permille))),
        PlaybackMsg::AutoSpeed => requests.push(Request::Run(Run::AutoSpeed)),
        PlaybackMsg::Faster | PlaybackMsg::Slower => {
            let speed = if msg == PlaybackMsg::Faster {
                next_faster_speed(session)
            } else {
                next_slower_speed(session)
            };
            if let Some(permille) = speed {
                requests.push(Request::Run(Run::Speed(permille)));
            }
        }
        PlaybackMsg::Until(until) => {
            requests.close_overlay();
            if session.is_present() || session.shows_state_before_reload() {
                requests.push(PlayerMsg::GoLive);
                requests.push(Request::Run(Run::Until(until)));
            } else {
                requests.push(PlayerMsg::GoTo(Goal::Search(until)));
            }
        }
    }
}

/// The speed from which *faster* and *slower* step.
fn nominal_speed(session: &Session) -> u32 {
    match session.chosen_speed() {
        Speed::Auto => NOMINAL_AUTO_SPEED,
        Speed::Fixed(permille) => permille,
    }
}

fn next_faster_speed(session: &Session) -> Option<u32> {
    SPEEDS.into_iter().find(|speed| *speed > nominal_speed(session))
}

fn next_slower_speed(session: &Session) -> Option<u32> {
    SPEEDS.into_iter().rev().find(|speed| *speed < nominal_speed(session))
}

#[cfg(test)]
mod tests {
    use frames::until::UntilEvent;
    use protocol::{FromConductor, ReplayError};
    use types::time::VirtualTime;

    use super::*;
    use crate::{
        commands::tests::open_page,
        fixtures::frame,
        testing::{dispatch, finish_seek, receive, request_id, sent_runs},
    };

    #[test]
    fn failed_forward_search_resumes_cluster_until_event() {
        let mut model = open_page(frame(900));
        let effects = dispatch(&mut model, PlayerMsg::GoTo(Goal::Time(VirtualTime::new(100))));
        finish_seek(&mut model, effects);
        let until = UntilEvent::Commit.anywhere();
        let id = request_id(&dispatch(&mut model, PlaybackMsg::Until(until)));
        let result = Err(ReplayError::NotFound(until));
        let effects = receive(&mut model, FromConductor::Replay { id, result });
        assert!(model.session.is_present());
        assert_eq!(sent_runs(&effects).last(), Some(&Run::Until(until)));
        assert_eq!(model.session.notices.len(), 0);
    }
}
