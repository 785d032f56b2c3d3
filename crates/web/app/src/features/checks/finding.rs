//! The parts that all findings share.

use app_logic::features::checks::{Field, Severity};
use i18n::{Key, message};
use ui::Icon;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct FindingProps {
    pub(super) severity: Severity,
    pub(super) title: AttrValue,
    #[prop_or_default]
    pub(super) subtitle: Option<AttrValue>,
    #[prop_or_default]
    pub(super) test_id: Option<AttrValue>,
    #[prop_or_default]
    pub(super) kind: Option<AttrValue>,
    pub(super) children: Html,
}

#[component]
pub(super) fn Finding(props: &FindingProps) -> Html {
    let is_violation = props.severity == Severity::Violation;
    let class = classes!("finding", is_violation.then_some("finding--violation"));
    html! {
        <section {class} data-testid={&props.test_id} data-kind={&props.kind}>
            <header class="finding__header">
                <Icon name={if is_violation { "shieldx" } else { "warn" }} class="finding__icon" />
                <h3 class="finding__title" data-testid="verdict-name">{ &props.title }</h3>
                if let Some(subtitle) = &props.subtitle {
                    <p class="finding__subtitle">{ subtitle }</p>
                }
            </header>
            { props.children.clone() }
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct RuleProps {
    /// The key of the invariant's name.
    pub(super) name: Key,
}

/// What should have held. Without its label, it would read as a statement about this run.
#[component]
pub(super) fn Rule(RuleProps { name }: &RuleProps) -> Html {
    let t = use_translation();
    html! {
        if let Some(rule) = t.attribute(name.as_str(), "rule") {
            <p class="muted" data-testid="verdict-rule">
                { t.t(message!("verdict-rule", rule)) }
            </p>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct FieldsProps {
    pub(super) fields: Vec<Field>,
}

#[component]
pub(super) fn Fields(props: &FieldsProps) -> Html {
    let t = use_translation();
    let rows = props.fields.iter().map(|field| {
        html! {
            <div class="finding__field" data-field={field.id} data-value={field.value.clone()}>
                <dt class="muted">{ t.t(field.label) }</dt>
                <dd class="mono">{ &field.value }</dd>
            </div>
        }
    });
    html! { <dl class="finding__fields">{ for rows }</dl> }
}
