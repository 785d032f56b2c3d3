//! A history that is not linearizable.

use app_logic::{
    features::checks::{Severity, WitnessView},
    text::Arg,
};
use i18n::{key, message};
use yew::prelude::*;

use super::finding::{Fields, Finding, Rule};
use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct WitnessProps {
    pub(super) witness: WitnessView,
}

/// The operation whose result cannot be explained, after a valid order of the others.
#[component]
pub(super) fn Witness(WitnessProps { witness }: &WitnessProps) -> Html {
    let t = use_translation();
    let (severity, kind, name, subtitle) = if witness.is_requested {
        (Severity::Exception, "attributed", key!("cause-stale-read"), key!("verdict-requested"))
    } else {
        (Severity::Violation, "history", key!("invariant-linearizable"), key!("verdict-history"))
    };
    let title = if witness.is_requested { name } else { key!("history-no") };
    html! {
        <Finding {severity} {kind} title={t.t(title)} subtitle={t.t(subtitle)} test_id="verdict">
            if witness.is_requested {
                <p>{ t.attribute(name.as_str(), "rule") }</p>
            } else {
                <Rule {name} />
            }
            <Fields fields={witness.fields.clone()} />
            <h4 class="finding__heading">{ t.t(key!("verdict-order")) }</h4>
            <ol class="finding__commands">
                if witness.earlier > 0 {
                    <li class="muted">
                        { t.t(message!("verdict-order-earlier",
                            count = Arg::Count(witness.earlier))) }
                    </li>
                }
                { for witness.order.iter().map(|operation| html! { <li>{ operation }</li> }) }
            </ol>
            <h4 class="finding__heading">{ t.t(key!("verdict-not-placed")) }</h4>
            <p class="finding__highlight mono" data-testid="verdict-operation">
                { &witness.operation }
            </p>
        </Finding>
    }
}
