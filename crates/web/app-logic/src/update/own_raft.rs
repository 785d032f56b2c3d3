//! Shows *Run your own Raft* instead of the cluster. It is a program of its own, `lab-page`.

use js_sys::Array;
use protocol::{Run, watched::FromOwnRaft};

use super::{Effect, FinderMsg, Msg, PageMsg};
use crate::state::{State, page::Overlay};

/// Shows or leaves *Run your own Raft*.
#[derive(Debug, Clone, PartialEq)]
pub enum OwnRaftMsg {
    /// Shows it, with the files that the user dropped, or with the bytes of the run in his log.
    Open(Option<Array>),
    /// Returns to the cluster.
    Leave,
    /// It asks for something.
    Asked(FromOwnRaft),
    /// Types a command for the user's servers.
    TypeCommand(String),
    /// Gives them the command.
    SendCommand,
}

/// Whether the user can see the effect of `msg` only together with the cluster.
pub(super) fn needs_cluster(msg: &Msg) -> bool {
    match msg {
        Msg::Open(overlay) => matches!(
            overlay,
            Overlay::StoreMenu(..)
                | Overlay::MessageMenu(_)
                | Overlay::RegionMenu
                | Overlay::SchedulerMenu
                | Overlay::ClusterMenu
                | Overlay::UntilMenu
        ),
        Msg::Page(msg) => matches!(msg, PageMsg::ShowVerdict(Some(_)) | PageMsg::Details(true)),
        Msg::Finder(msg) => *msg == FinderMsg::Show,
        // These lead to other messages, or open and close dialogs.
        Msg::Run(_)
        | Msg::RunOnSelected(_)
        | Msg::Confirm(_)
        | Msg::Close
        | Msg::Search(_)
        | Msg::OwnLog(_)
        | Msg::OwnRaft(_) => false,
        _ => true,
    }
}

impl State {
    pub(super) fn update_own_raft(&mut self, msg: OwnRaftMsg, real_ms: f64) -> Vec<Effect> {
        match msg {
            OwnRaftMsg::Open(_) if self.setup.embed => Vec::new(),
            OwnRaftMsg::Open(files) => self.open_own_raft(files),
            OwnRaftMsg::Leave => self.leave_own_raft(),
            OwnRaftMsg::Asked(message) => self.update_watched(message, real_ms),
            OwnRaftMsg::TypeCommand(text) => self.update_command(Some(text)),
            OwnRaftMsg::SendCommand => self.update_command(None),
        }
    }

    pub(super) fn open_own_raft(&mut self, files: Option<Array>) -> Vec<Effect> {
        self.overlay = None;
        (self.setup.own_raft, self.setup.own_raft_lesson) = (true, false);
        let mut effects = self.rest_for_own_raft();
        effects.extend(self.update_address());
        effects.push(Effect::OwnRaft(files));
        effects
    }

    /// Pauses virtual time while the cluster is not shown, because the user's program needs the
    /// processor.
    pub(super) fn rest_for_own_raft(&mut self) -> Vec<Effect> {
        if !self.setup.own_raft || !self.running() {
            return Vec::new();
        }
        match &mut self.past {
            Some(past) if past.is_file() => {
                past.played_ms = None;
                Vec::new()
            }
            _ => {
                self.resumes_after_own_raft = true;
                self.run(Run::Pause)
            }
        }
    }

    /// Shows the cluster again, as it was.
    pub(super) fn leave_own_raft(&mut self) -> Vec<Effect> {
        if !std::mem::take(&mut self.setup.own_raft) {
            return Vec::new();
        }
        self.setup.own_raft_lesson = false;
        let mut effects = self.close_watched();
        if std::mem::take(&mut self.resumes_after_own_raft) {
            effects.extend(self.run(Run::Play));
        }
        effects.extend(self.update_address());
        effects
    }
}

#[cfg(test)]
mod tests {
    use protocol::ToConductor;

    use super::*;
    use crate::{
        commands::{
            self,
            shortcuts::{Focus, KeyPress, meaning},
            tests::page,
        },
        state::tests::frame,
        update::{Event, TimeMsg},
    };

    fn does(state: &mut State, msg: Msg) -> Vec<Run> {
        let effects = state.update(Event::Msg(msg), 0.0).into_iter();
        let run = |effect| match effect {
            Effect::Send(message) => match *message {
                ToConductor::Run(run) => Some(run),
                _ => None,
            },
            _ => None,
        };
        effects.filter_map(run).collect()
    }

    fn press(key: &str, modified: bool) -> KeyPress {
        KeyPress {
            key: key.to_owned(),
            modified,
            alt: false,
            held: false,
            focus: Focus::Page,
        }
    }

    #[test]
    fn the_cluster_rests_meanwhile_and_goes_on_afterwards() {
        let open = || Msg::Run(commands::OWN_RAFT.command());
        let mut state = page(frame(1_000));
        assert_eq!(does(&mut state, open()), [Run::Pause]);
        assert!(state.setup.own_raft && !state.running());
        assert_eq!(does(&mut state, open()), []);
        assert_eq!(
            does(&mut state, Msg::OwnRaft(OwnRaftMsg::Leave)),
            [Run::Play]
        );
        // It stays paused if the user had paused it.
        does(&mut state, Msg::Time(TimeMsg::PlayOrPause));
        assert_eq!(does(&mut state, open()), []);
        assert_eq!(does(&mut state, Msg::OwnRaft(OwnRaftMsg::Leave)), []);
    }

    #[test]
    fn what_concerns_the_cluster_leads_back_to_it_and_no_key_changes_it_unseen() {
        let mut state = page(frame(1_000));
        does(&mut state, Msg::OwnRaft(OwnRaftMsg::Open(None)));
        for key in [" ", "f", "c", "Enter", "Escape"] {
            assert_eq!(meaning(&press(key, false), &state), None, "{key}");
        }
        let search = meaning(&press("k", true), &state);
        assert_eq!(search, Some(Msg::Open(Overlay::Search)));
        for msg in [
            Msg::Open(Overlay::Search),
            Msg::Close,
            Msg::Page(PageMsg::NextTheme),
        ] {
            does(&mut state, msg);
            assert!(state.setup.own_raft);
        }
        does(&mut state, Msg::Run(commands::REGION_MENU.command()));
        assert!(!state.setup.own_raft);
    }
}
