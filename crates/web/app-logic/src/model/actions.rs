//! Sends the user's actions to the cluster, and routes their results.

use protocol::{RequestId, ToConductor};
use types::action::{Action, ActionOutcome, Misuse};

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
        return match purpose {
            Purpose::HostAct(host) => {
                vec![Effect::RejectHostRequest(host, PageNotice::NotAllowed)]
            }
            _ => Vec::new(),
        };
    }
    let is_for_own_servers = model.session.can_act_on_external_run();
    if model.session.is_read_only() && !is_for_own_servers {
        model.session.notify(PageNotice::InThePast);
        return Vec::new();
    }
    let mut effects = match is_for_own_servers {
        true => Vec::new(),
        false if model.session.shows_state_before_reload() => go_live(model),
        false => cancel_view_jobs(model),
    };
    // After a user action, the run no longer follows the scenario's script.
    model.session.startup.part = None;
    if let Some(now) = model.session.frame.as_ref().map(|frame| frame.now) {
        let blocked = model.cluster().blocked_links().to_vec();
        model.session.history.feed.record_action(now, &action, &blocked);
        model.session.history.timeline.add_marks(&model.session.history.feed);
    }
    let url_update = match &action {
        Action::Set { name, value } => model.session.update_url_setting(name, *value),
        Action::Operator { request } => {
            model.session.track_draining(request);
            if let Err(reason) = model.cluster().ensure_scheduler_can_act() {
                model.session.notify(PageNotice::Waits(reason));
            }
            None
        }
        _ => None,
    };
    if matches!(purpose, Purpose::HostAct(_)) {
        model.caption.close(&mut model.session);
    }
    // Reads and settings show their results in their forms.
    let is_write = matches!(&action, Action::Submit { command, .. } if command.is_write());
    let is_reported = purpose == Purpose::Act || purpose == Purpose::Submit && is_write;
    let id = model.session.new_request(purpose);
    if is_reported {
        effects.extend(model.caption.start(&mut model.session, id, &action));
    }
    model.session.add_pending_action(id, &action);
    let send = Effect::send(ToConductor::Act { id, action });
    let send = std::iter::once(send).chain(url_update);
    effects.into_iter().chain(send).collect()
}

pub(crate) fn on_action_result(
    model: &mut Model,
    id: RequestId,
    result: Result<ActionOutcome, Misuse>,
) {
    let purpose = model.session.requests.queries.remove(&id);
    model.session.acknowledge_action(id, result.is_ok());
    model.caption.on_action_result(id, &result);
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
