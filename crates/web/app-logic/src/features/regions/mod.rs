//! Updates which region is shown, and the form that splits it.

mod summary;

use protocol::{Goal, ReplayMoment, Run, ToConductor};
use types::{
    id::RegionId,
    until::{Until, UntilEvent},
};

pub use self::summary::{RegionStatus, RegionSummary, describe_range, region_color};
use crate::{
    Effect, Model, cluster::split_keys::default_split_key, features::stage::Tool, session::Phase,
};

/// A user action on regions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RegionMsg {
    /// Shows another region.
    Show(RegionId),
    /// Shows the next or the previous region in key order.
    ShowAdjacent {
        /// `true` shows the next region, and `false` the previous one.
        next: bool,
    },
    /// Sets the split key in the form.
    TypeKey(String),
    /// Splits the current region, using the split key in the form.
    Split,
    /// Splits the current region at this key, or in half if the key is empty.
    SplitAt(String),
    /// Makes the selected stores the voters, and pauses in the joint configuration.
    ChangeVoters,
}

impl Model {
    pub(crate) fn update_region(&mut self, msg: RegionMsg) -> Vec<Effect> {
        match msg {
            RegionMsg::Show(region) => self.show_region(region),
            RegionMsg::ShowAdjacent { next } => {
                let adjacent = self.cluster().adjacent_region(next);
                adjacent.map_or_else(Vec::new, |region| self.show_region(region))
            }
            RegionMsg::TypeKey(text) => {
                self.dialogs.forms.split_key = text;
                Vec::new()
            }
            RegionMsg::Split => self.split_region(&self.split_form_key()),
            RegionMsg::SplitAt(key) => self.split_region(&key),
            RegionMsg::ChangeVoters => self.change_voters(),
        }
    }

    /// The key in the split form, or the default key if the field is empty.
    #[must_use]
    pub fn split_form_key(&self) -> String {
        match (self.dialogs.forms.split_key.as_str(), self.cluster().region()) {
            ("", Some(region)) => default_split_key(region),
            (key, _) => key.to_owned(),
        }
    }

    fn split_region(&mut self, key: &str) -> Vec<Effect> {
        match self.split_action(key) {
            Ok(action) => self.act(action),
            Err(_) => Vec::new(),
        }
    }

    fn change_voters(&mut self) -> Vec<Effect> {
        let Ok(action) = self.change_voters_action() else {
            return Vec::new();
        };
        self.select_tool(Tool::Select);
        let action_effects = self.act(action);
        // The joint configuration lasts only until the next entry commits, which is too short to
        // see. Request the pause first, because time can pass between the two messages.
        let mut effects = self.session.run(Run::Until(Until {
            region: self.cluster().region().map(|region| region.id),
            ..UntilEvent::Members.anywhere()
        }));
        effects.extend(action_effects);
        effects
    }

    fn show_region(&mut self, region: RegionId) -> Vec<Effect> {
        self.overlay = None;
        if self.session.phase != Phase::Open {
            return Vec::new();
        }
        self.inspector.refresh();
        // Do not send a recording's region to the live cluster, where it may not exist.
        let is_own = !self.session.shows_recording();
        let show = is_own.then(|| Effect::send(ToConductor::Show(region)));
        let moment = self.session.frame.as_ref().map(|frame| {
            match self.session.shows_state_before_reload() {
                // The last event before a page reload has the same timestamp as the restart after
                // it, so identify the position by its event id too.
                true => Goal::Moment(ReplayMoment { event: frame.event, now: Some(frame.now) }),
                false => Goal::Time(frame.now),
            }
        });
        let seek = moment.filter(|_| self.session.past.is_some());
        let seek = seek.and_then(|moment| self.session.request_seek(moment, region));
        show.into_iter().chain(seek).collect()
    }
}
