//! A saved run contains the checker's findings, so their types are part of its format.

use crate::{
    Stall, Symptom, TraceViolation,
    anomaly::Anomaly,
    answers::{Flaw, Phase},
    deviation::Deviation,
    lagging::Lag,
    outcome::{Event, StallKind, ViolationKind},
    shards::{ShardStep, ShardViolation},
    stores::{
        region::Difference,
        violation::{MembersSource, StoreViolation},
    },
};

/// The version in `lab/src/saved.rs`.
const SAVED_RUN_VERSION: u32 = 3;

#[test]
fn format_of_findings_is_unchanged() {
    format_schema::Schema::default()
        .with::<trace::Code>()
        .with::<linearizability::Action>()
        .with::<types::verdict::Invariant>()
        .with::<i18n::Arg>()
        .with::<trace::Call>()
        .with::<trace::Kind>()
        .with::<trace::ResponseFlaw>()
        .with::<Phase>()
        .with::<Flaw>()
        .with::<Lag>()
        .with::<Symptom>()
        .with::<Difference>()
        .with::<MembersSource>()
        .with::<StoreViolation>()
        .with::<ShardStep>()
        .with::<ShardViolation>()
        .with::<Deviation>()
        .with::<Anomaly>()
        .with::<Event>()
        .with::<StallKind>()
        .with::<ViolationKind>()
        .with::<Stall>()
        .with::<TraceViolation>()
        .assert_unchanged("lab-findings", SAVED_RUN_VERSION);
}
