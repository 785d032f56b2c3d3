//! Tests that the formats of saved clusters and recordings do not change by accident.

use format_schema::Schema;
use frames::{
    IncidentKind, OperationState,
    action::{Action, Identity, MessageAction},
};
use types::{
    disk::{RowKey, SchedulerKey, Table},
    io::Stop,
    link::LatencyShape,
    replica_read::{Consistency, NotReady},
    scheduler::{OperatorRequest, OperatorStep},
    settings::TABLE,
    store::{AdminCommand, BusyReason, ColumnFamily, Command, CommandResult, ReplyError},
    verdict::{Cause, Invariant},
    view::CrashMoment,
};

use crate::{
    ClientInput, ClientLoop, ExternalInput, KeyChoice, RECORDING_VERSION, SAVED_VERSION,
    SavedCluster, SavedProcessState,
    recording::{Piece, Record},
    replay::OmittedDisks,
    saved::implied_settings,
};

/// The enums that both formats contain.
fn actions_and_stops() -> Schema {
    Schema::with_sample_text("seed")
        .with::<Identity>()
        .with::<MessageAction>()
        .with::<LatencyShape>()
        .with::<Consistency>()
        .with::<OperatorStep>()
        .with::<OperatorRequest>()
        .with::<ColumnFamily>()
        .with::<Command>()
        .with::<AdminCommand>()
        .with::<CrashMoment>()
        .with::<Action>()
        .with::<Table>()
        .with::<Stop>()
}

#[test]
fn saved_format_is_unchanged() {
    actions_and_stops()
        .with::<SavedProcessState>()
        .with::<ClientLoop>()
        .with::<KeyChoice>()
        .with::<NotReady>()
        .with::<BusyReason>()
        .with::<CommandResult>()
        .with::<ReplyError>()
        .with::<OperationState>()
        .with::<Cause>()
        .with::<Invariant>()
        .with::<IncidentKind>()
        .with::<SavedCluster>()
        .assert_unchanged("saved", SAVED_VERSION);
}

#[test]
fn recording_format_is_unchanged() {
    actions_and_stops()
        .with::<SchedulerKey>()
        .with::<RowKey>()
        .with::<ClientInput>()
        .with::<ExternalInput>()
        .with::<Piece>()
        .with::<Record>()
        .with::<OmittedDisks>()
        .assert_unchanged("recording", RECORDING_VERSION.into());
}

/// Stored data has the number of an option, and omits a setting that has its implied value.
#[test]
fn stored_settings_keep_their_meaning() {
    let mut lines = Vec::new();
    for spec in TABLE {
        let implied = format!("{} {}", spec.get(&implied_settings()), spec.unit());
        lines.push(format!("{} is {} unless it is named", spec.name, implied.trim_end()));
        for (number, option) in spec.option_names().iter().enumerate() {
            lines.push(format!("{} = {number} means {option}", spec.name));
        }
    }
    format_schema::assert_only_grows("settings", &lines);
}
