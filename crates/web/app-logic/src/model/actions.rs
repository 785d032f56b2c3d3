//! Sends the user's actions to the cluster, and routes their results.

use frames::action::{Action, ActionOutcome, Misuse};
use protocol::{RequestId, ToConductor};

use crate::{
    Effect, Model,
    model::{jobs::cancel_view_jobs, navigation::go_live},
    session::{Phase, notices::PageNotice, requests::Purpose},
};

pub(crate) fn act(model: &mut Model, action: Action) -> Vec<Effect> {
    model.session.overlay = None;
    send_action(model, action, Purpose::Act)
}

/// Sends an action to the cluster. Open dialogs and menus stay open.
pub(crate) fn send_action(model: &mut Model, action: Action, purpose: Purpose) -> Vec<Effect> {
    if model.session.phase != Phase::Open || model.session.is_preparing_scenario() {
        return Vec::new();
    }
    if !model.session.allows(&action) {
        model.session.notify(PageNotice::NotAllowed);
        return Vec::new();
    }
    let mut effects = if model.session.can_act_on_external_run() {
        Vec::new()
    } else if model.session.is_read_only() {
        model.session.notify(PageNotice::InThePast);
        return Vec::new();
    } else if model.session.shows_state_before_reload() {
        go_live(model)
    } else {
        cancel_view_jobs(model)
    };

    let url_update = model.session.record_action(&action);
    let id = model.session.new_request(purpose);
    model.why.query = None;
    model.session.add_pending_action(id, &action);
    effects.push(Effect::send(ToConductor::Act { id, action }));
    effects.extend(url_update);
    effects
}

pub(crate) fn on_action_result(
    model: &mut Model,
    id: RequestId,
    result: Result<ActionOutcome, Misuse>,
) {
    let purpose = model.session.requests.queries.remove(&id);
    model.session.acknowledge_action(id, result.is_ok());

    model.reload.request = None;
    match (purpose, result) {
        (Some(Purpose::Submit), Err(misuse)) => model.client.error = Some(misuse),
        (Some(Purpose::Setting(name)), Err(misuse)) => {
            model.settings.form.discard(name);
            model.session.notify(PageNotice::Misuse(misuse));
        }
        (_, Err(misuse)) => model.session.notify(PageNotice::Misuse(misuse)),
        (_, Ok(_)) => {}
    }
}
