//! Unsafe recoveries and other destructive actions.

use app_logic::features::checks::{IncidentView, RecoveryView, Severity, WriteList};
use i18n::key;
use protocol::Goal;
use yew::prelude::*;

use super::finding::Finding;
use crate::{features::why::Cause, hooks::use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct RecoveryProps {
    pub(super) recovery: RecoveryView,
}

#[function_component]
pub(super) fn Recovery(RecoveryProps { recovery }: &RecoveryProps) -> Html {
    let t = use_translation();
    let notes = recovery.notes.iter().map(|note| t.translate(note));
    html! {
        <Finding severity={Severity::Exception} title={t.translate(&recovery.title)}
            subtitle={t.t(key!("verdict-requested"))} test_id="recovery-report">
            if let Some(split_brain) = &recovery.split_brain {
                <p class="finding__highlight">{ t.translate(split_brain) }</p>
            }
            <Writes writes={recovery.lost.clone()} />
            <Writes writes={recovery.committed.clone()} />
            { for notes.map(|note| html! { <p class="muted">{ note }</p> }) }
        </Finding>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct WritesProps {
    pub(super) writes: WriteList,
}

#[function_component]
pub(super) fn Writes(WritesProps { writes }: &WritesProps) -> Html {
    let t = use_translation();
    html! {
        <div data-testid="recovery-writes">
            <p>{ t.translate(&writes.title) }</p>
            if !writes.commands.is_empty() {
                <ul class="finding__commands">
                    if let Some(omitted) = &writes.omitted {
                        <li class="muted">{ t.translate(omitted) }</li>
                    }
                    { for writes.commands.iter().map(|command| html! { <li>{ command }</li> }) }
                </ul>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct IncidentsProps {
    pub(super) incidents: Vec<IncidentView>,
}

#[function_component]
pub(super) fn Incidents(IncidentsProps { incidents }: &IncidentsProps) -> Html {
    let t = use_translation();
    let has_violation = incidents.iter().any(|incident| incident.is_violation);
    let severity = if has_violation { Severity::Violation } else { Severity::Exception };
    let causes = incidents.iter().map(|incident| {
        html! {
            <Cause text={t.translate(&incident.text)} at={incident.at}
                goal={Goal::Time(incident.at)} />
        }
    });
    html! {
        <Finding {severity} title={t.t(key!("checks-incidents"))} test_id="incidents">
            <ol class="causes">{ for causes }</ol>
        </Finding>
    }
}
