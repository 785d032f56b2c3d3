//! Commands that control virtual time and navigate the cluster's history.

use frames::until::UntilEvent;
use i18n::key;
use protocol::Goal;

use crate::{
    Msg,
    commands::{Definition, Toggled},
    features::{
        playback::{PlaybackMsg, PlayerMsg},
        share::ShareMsg,
        why::WhyMsg,
    },
};

pub(crate) static TIME_COMMANDS: &[&Definition] =
    &[&PLAY, &STEP, &STEP_BACK, &SLOWER, &FASTER, &WHY, &SHARE];

macro_rules! until {
    ($($id:literal, $icon:literal: $msg:ident($until:ident);)*) => {
        &[$(&Definition {
            id: $id,
            icon: $icon,
            label: key!($id),
            ..Definition::new(|_, ()| Ok(PlaybackMsg::$msg(UntilEvent::$until.anywhere()).into()))
        },)*]
    };
}

/// The commands that run the cluster until an event occurs, one for each kind of event.
pub static RUN_UNTIL: &[&Definition] = until! {
    "until-leader", "transfer": Until(Leader);
    "until-vote", "vote": Until(Vote);
    "until-commit", "append": Until(Commit);
    "until-snapshot", "snapshot": Until(Snapshot);
    "until-members", "plus": Until(Members);
    "until-split", "partition": Until(Split);
};

/// The commands that seek back to the most recent occurrence of an event, one for each kind of
/// event.
pub static SEEK_BACK_TO: &[&Definition] = until! {
    "back-to-leader", "transfer": Last(Leader);
    "back-to-vote", "vote": Last(Vote);
    "back-to-commit", "append": Last(Commit);
    "back-to-snapshot", "snapshot": Last(Snapshot);
    "back-to-members", "plus": Last(Members);
    "back-to-split", "partition": Last(Split);
};

/// Starts or pauses virtual time.
pub static PLAY: Definition = Definition {
    id: "play",
    icon: "play",
    label: key!("transport-play"),
    shortcut: "Space",
    toggled: Some(Toggled {
        when: |page, ()| page.session.is_running(),
        id: "play",
        icon: "pause",
        label: key!("transport-pause"),
    }),
    ..Definition::new(|_, ()| Ok(Msg::Player(PlayerMsg::PlayOrPause)))
};

/// Advances the cluster by one event.
pub static STEP: Definition = Definition {
    id: "step",
    icon: "step",
    label: key!("transport-step"),
    shortcut: ".",
    ..Definition::new(|_, ()| Ok(Msg::Playback(PlaybackMsg::Step)))
};

/// Goes back by one event.
pub static STEP_BACK: Definition = Definition {
    id: "step-back",
    icon: "earlier",
    label: key!("past-back"),
    shortcut: ",",
    ..Definition::new(|_, ()| Ok(Msg::Player(PlayerMsg::GoTo(Goal::Back))))
};

/// Slows virtual time down.
pub static SLOWER: Definition = Definition {
    id: "slower",
    icon: "minus",
    label: key!("command-slower"),
    shortcut: "[",
    ..Definition::new(|_, ()| Ok(Msg::Playback(PlaybackMsg::Slower)))
};

/// Speeds virtual time up.
pub static FASTER: Definition = Definition {
    id: "faster",
    icon: "plus",
    label: key!("command-faster"),
    shortcut: "]",
    ..Definition::new(|_, ()| Ok(Msg::Playback(PlaybackMsg::Faster)))
};

/// Explains why the selected store has its role.
pub static WHY: Definition = Definition {
    id: "why",
    icon: "help",
    label: key!("why-label"),
    shortcut: "Y",
    ..Definition::new(|_, ()| Ok(Msg::Why(WhyMsg::AskAboutSelected)))
};

/// Creates a share link to the displayed point in time.
pub static SHARE: Definition = Definition {
    id: "share",
    icon: "transfer",
    label: key!("share-title"),
    ..Definition::new(|_, ()| Ok(Msg::Share(ShareMsg::CreateLink)))
};
