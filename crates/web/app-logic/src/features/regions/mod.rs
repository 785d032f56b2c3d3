//! Updates which region is shown, and the form that splits it.

mod summary;

use frames::until::{Until, UntilEvent};
use protocol::{Goal, ReplayMoment, Run, ToConductor};
use types::id::RegionId;

use crate::{
    Effect,
    cluster::{Cluster, split_keys::default_split_key},
    features::{
        inspector::Inspector,
        operations::commands::{region::split_action, voters::change_voters_action},
        stage::{Stage, Tool},
    },
    model::intent::Intent,
    session::{Phase, Session},
};

pub use self::summary::{RegionStatus, RegionSummary, describe_range, region_color};

/// The input of the form that splits a region.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Regions {
    /// The key at which to split the region.
    pub split_key: String,
}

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

impl Regions {
    pub(crate) fn update(
        &mut self,
        msg: RegionMsg,
        session: &mut Session,
        inspector: &mut Inspector,
        stage: &mut Stage,
    ) -> Vec<Intent> {
        match msg {
            RegionMsg::Show(region) => show_region(session, inspector, region),
            RegionMsg::ShowAdjacent { next } => {
                let adjacent = session.cluster().adjacent_region(next);
                adjacent.map_or_else(Vec::new, |region| show_region(session, inspector, region))
            }
            RegionMsg::TypeKey(text) => {
                self.split_key = text;
                Vec::new()
            }
            RegionMsg::Split => {
                split_region(session.cluster(), &self.split_form_key(session.cluster()))
            }
            RegionMsg::SplitAt(key) => split_region(session.cluster(), &key),
            RegionMsg::ChangeVoters => change_voters(session, stage),
        }
    }

    /// The key in the split form, or the default key if the field is empty.
    #[must_use]
    pub fn split_form_key(&self, cluster: Cluster<'_>) -> String {
        match (self.split_key.as_str(), cluster.region()) {
            ("", Some(region)) => default_split_key(region),
            (key, _) => key.to_owned(),
        }
    }
}

fn split_region(cluster: Cluster<'_>, key: &str) -> Vec<Intent> {
    match split_action(cluster, key) {
        Ok(action) => vec![Intent::Act(action)],
        Err(_) => Vec::new(),
    }
}

fn change_voters(session: &Session, stage: &mut Stage) -> Vec<Intent> {
    let Ok(action) = change_voters_action(session, stage) else {
        return Vec::new();
    };
    stage.select_tool(session.cluster(), Tool::Select);
    // The joint configuration lasts only until the next entry commits, which is too short to
    // see. Request the pause first, because time can pass between the two messages.
    let region = session.cluster().region().map(|region| region.id);
    let until = Until { region, ..UntilEvent::Members.anywhere() };
    vec![Intent::Run(Run::Until(until)), Intent::Act(action)]
}

fn show_region(session: &mut Session, inspector: &mut Inspector, region: RegionId) -> Vec<Intent> {
    session.overlay = None;
    if session.phase != Phase::Open {
        return Vec::new();
    }
    inspector.refresh();
    let mut effects = Vec::new();
    // Do not send a recording's region to the live cluster, where it may not exist.
    if !session.shows_recording() {
        effects.push(Effect::send(ToConductor::Show(region)));
    }
    if session.past.is_some()
        && let Some(frame) = &session.frame
    {
        // The last event before a page reload has the same timestamp as the restart after it,
        // so identify that position by its event id too.
        let moment = if session.shows_state_before_reload() {
            Goal::Moment(ReplayMoment { event: frame.event, now: Some(frame.now) })
        } else {
            Goal::Time(frame.now)
        };
        effects.extend(session.request_seek(moment, region));
    }
    effects.into_iter().map(Intent::Effect).collect()
}
