//! Injects faults into the student's servers, and sends them commands.

use app_logic::{
    Page,
    commands::{self, Command},
    features::{checks::verdicts, lab::LabMsg},
};
use i18n::{key, message};
use types::id::StoreId;
use yew::prelude::*;

use crate::{
    features::commands::CommandButton,
    hooks::{use_dispatch, use_selector, use_translation},
    ui::{Button, Icon, field_value},
};

#[derive(PartialEq)]
struct Controls {
    server: Option<StoreId>,
    server_commands: Vec<Command>,
    /// The argument for `Start`, or `None` for TinyKV, which has a client instead.
    start_argument: Option<String>,
}

impl Controls {
    fn select(page: &Page) -> Option<Self> {
        if !page.session.can_act() {
            return None;
        }
        let has_regions = page.cluster().scheduler_status().is_some();
        let mut definitions = vec![&commands::ISOLATE, &commands::CRASH, &commands::START];
        if has_regions {
            definitions.extend([
                &commands::TRANSFER_LEADER,
                &commands::ADD_PEER,
                &commands::REMOVE_PEER,
            ]);
        }
        let server = page.session.selected();
        let server_commands = definitions
            .into_iter()
            .filter_map(|definition| Some(definition.on(server?)))
            .filter(|command| command.is_applicable(page))
            .collect();
        Some(Self {
            server,
            server_commands,
            start_argument: (!has_regions).then(|| page.lab.command.clone()),
        })
    }
}

#[function_component]
pub(super) fn ServerControls() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let controls = use_selector(Controls::select);
    let violation = use_selector(|page| page.session.violation().cloned());
    let Some(controls) = &*controls else { return Html::default() };
    let onsubmit = dispatch.callback(|event: SubmitEvent| {
        event.prevent_default();
        LabMsg::SendCommand
    });
    let oninput = dispatch.callback(|event: InputEvent| LabMsg::TypeCommand(field_value(&event)));
    html! {
        <section class="server-controls" data-testid="lab-hand"
            aria-label={t.t(key!("lab-hand-label"))}>
            if let Some(server) = controls.server {
                <div class="lab__actions">
                    <b>{ server.to_string() }</b>
                    for command in &controls.server_commands {
                        <CommandButton key={command.id()} command={*command} small=true />
                    }
                </div>
            }
            <form class="lab__actions" autocomplete="off" {onsubmit}>
                if let Some(argument) = &controls.start_argument {
                    <input type="text" class="field server-controls__argument"
                        data-testid="lab-command"
                        aria-label={t.t(key!("lab-hand-command"))} spellcheck="false"
                        maxlength="100"
                        value={argument.clone()} {oninput} />
                    <Button small=true submit=true icon="play" test_id="lab-command-send">
                        { format!("Start({argument})") }
                    </Button>
                } else {
                    <CommandButton command={commands::SPLIT.command()} small=true />
                }
                <CommandButton command={commands::PARTITION.command()} small=true />
                <CommandButton command={commands::HEAL.command()} small=true />
            </form>
            if let Some(violation) = &*violation {
                <p class="server-controls__violation" role="alert" data-testid="lab-broken">
                    <Icon name="warn" />
                    { t.t(message!("lab-hand-broken", store = violation.store.to_string(),
                        rule = t.t(verdicts::invariant_key(violation.invariant)))) }
                </p>
            }
        </section>
    }
}
