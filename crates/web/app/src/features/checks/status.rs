//! The result of the checks in the top bar.

use app_logic::features::{
    checks::{Severity, Status},
    side_panel::{SidePanelMsg, Tab},
};
use ui::{Announcement, Icon};
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

/// Opens the *Checks* tab.
#[component]
pub fn CheckStatus() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let status = use_selector(Status::new);
    let Some(status) = &*status else {
        return Html::default();
    };
    let (class, icon) = match status.severity {
        Severity::Pass => ("check-status--pass", "shield"),
        Severity::Exception => ("check-status--exception", "warn"),
        Severity::Violation => ("check-status--violation", "shieldx"),
    };
    let label = t.translate(&status.label);
    html! {
        <>
            <Announcement text={label.clone()} />
            <button type="button" class={classes!("button", "button--quiet", "check-status", class)}
                title={label.clone()} data-testid="check-invariants" data-state={status.invariants}
                data-severity={<&str>::from(status.severity)}
                onclick={dispatch.on(SidePanelMsg::Open(Tab::Checks))}>
                <Icon name={icon} />
                <span class="check-status__label"
                    data-testid="check-history" data-state={status.history}>
                    { label }
                </span>
            </button>
        </>
    }
}
