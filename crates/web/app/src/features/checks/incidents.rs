//! Destructive actions, and the violations from before a reload.

use app_logic::features::checks::{IncidentView, Severity};
use i18n::key;
use protocol::Goal;
use yew::prelude::*;

use super::cause::Cause;
use super::finding::Finding;
use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct IncidentsProps {
    pub(super) incidents: Vec<IncidentView>,
}

#[component]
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
