//! Renders commands as buttons and menu entries.

use types::{frame::StoreFrame, id::StoreId, store::Region};
use yew::prelude::*;

use super::{
    context::{Ui, ViewContext, bool_attr},
    icons::icon,
    memo::PureComponent,
    overlay::menu,
    stage::header::on_click,
    why,
};
use crate::{
    commands::{self, Command, Definition, DisabledReason},
    update::Msg,
};

/// Renders a command as a menu entry, with the reason if it is disabled. Renders nothing if the
/// embed does not allow the command.
pub fn menu_entry(cx: ViewContext<'_>, command: Command) -> Html {
    render_menu_entry(cx, command, None)
}

/// Like [`menu_entry`], but renders nothing if the command makes no sense for its target.
pub fn applicable_menu_entry(cx: ViewContext<'_>, command: Command) -> Html {
    match cx.state.is_applicable(command) {
        true => menu_entry(cx, command),
        false => Html::default(),
    }
}

/// Like [`menu_entry`]. A menu that lists a command for several stores passes the `store` to name.
pub fn render_menu_entry(cx: ViewContext<'_>, command: Command, store: Option<StoreId>) -> Html {
    let view = cx.state.command(command);
    let reason = view.availability.as_ref().err();
    if reason == Some(&DisabledReason::NotAllowed) {
        return Html::default();
    }
    let (mut id, mut label) = (format!("menu-{}", view.id), cx.t(view.label));
    if let Some(store) = store {
        (id, label) = (format!("{id}-{store}"), format!("{store}: {label}"));
    }
    let msg = reason.is_none().then_some(Msg::Run(command));
    let why = reason.map(|why| cx.t(why.key())).unwrap_or_default();
    let item = menu::menu_item(cx, id, view.icon, label, view.shortcut, msg, &why);
    match reason.and_then(|why| why.why_topic(command.store())) {
        Some(topic) => html! {
            <div class="mi-why">{ item }{ why::render_why_button(cx, topic) }</div>
        },
        None => item,
    }
}

/// Renders a menu entry for each command that needs no target store.
pub fn global_menu_entries(cx: ViewContext<'_>, commands: &[&'static Definition]) -> Html {
    let entry = |def: &&'static Definition| menu_entry(cx, def.command());
    commands.iter().map(entry).collect()
}

/// Renders a labeled button for `command`. If the command is disabled, the tooltip shows why.
pub fn button(cx: ViewContext<'_>, command: Command) -> Html {
    cx.memo(CommandButton::new(cx, command, Style::Labeled))
}

/// Renders an icon-only button for `command`. The button appears pressed if `on` is set.
pub fn tool_button(cx: ViewContext<'_>, command: Command, on: bool) -> Html {
    cx.memo(CommandButton::new(cx, command, Style::Tool { on }))
}

/// Renders a button of the main toolbar, which also names the command's target store.
pub fn operation_button(cx: ViewContext<'_>, command: Command, on: bool) -> Html {
    cx.memo(CommandButton::new(cx, command, Style::Operation { on }))
}

#[derive(Clone, Copy, PartialEq)]
enum Style {
    Labeled,
    /// Like `Labeled`, but resolves the store on click, because the selection may have changed
    /// since the last render.
    OnSelected,
    Tool {
        on: bool,
    },
    Operation {
        on: bool,
    },
}

#[derive(PartialEq)]
struct CommandButton {
    command: Command,
    style: Style,
    id: &'static str,
    icon: &'static str,
    label: &'static str,
    shortcut: &'static str,
    is_destructive: bool,
    disabled: Option<DisabledReason>,
}

impl CommandButton {
    fn new(cx: ViewContext<'_>, command: Command, style: Style) -> Self {
        let view = cx.state.command(command);
        Self {
            command,
            style,
            id: view.id,
            icon: view.icon,
            label: view.label,
            shortcut: view.shortcut,
            is_destructive: view.question.is_some(),
            disabled: view.availability.err(),
        }
    }
}

impl PureComponent for CommandButton {
    fn render(&self, cx: Ui<'_>) -> Html {
        let label = cx.t(self.label);
        let title = match (self.disabled, self.shortcut) {
            // An embed hides the commands that it does not allow.
            (Some(DisabledReason::NotAllowed), _) => return Html::default(),
            (Some(why), _) => format!("{label}: {}", cx.t(why.key())),
            (None, "") => label.clone(),
            (None, shortcut) => format!("{label} ({shortcut})"),
        };
        let msg = match self.style {
            Style::OnSelected => Msg::RunOnSelected(self.command),
            _ => Msg::Run(self.command),
        };
        let is_tool = matches!(self.style, Style::Tool { .. });
        let (class, on, target) = match self.style {
            Style::Tool { on } => ("ib", on, None),
            Style::Operation { on } => ("op-btn", on, self.command.store()),
            _ if self.is_destructive => ("btn sm danger", false, None),
            _ => ("btn sm", false, None),
        };
        let class = classes!(class, on.then_some("on"));
        html! {
            <button type="button" {class} data-testid={format!("do-{}", self.id)}
                aria-disabled={bool_attr(self.disabled.is_some())}
                aria-label={is_tool.then(|| title.clone())} {title}
                aria-pressed={on.then_some("true")} onclick={on_click(cx, msg)}>
                { icon(self.icon) }
                if !is_tool { <span>{ label }</span> }
                if let Some(store) = target.filter(|_| self.disabled.is_none()) {
                    <small>{ store.to_string() }</small>
                }
            </button>
        }
    }
}

/// Renders the applicable ones of `commands` as buttons. All but the first two start collapsed.
fn render_command_group(cx: ViewContext<'_>, title: String, mut commands: Vec<Command>) -> Html {
    commands.retain(|command| cx.state.is_applicable(*command));
    let (common, more) = commands.split_at(commands.len().min(2));
    let button = |command: &Command| cx.memo(CommandButton::new(cx, *command, Style::OnSelected));
    let buttons = |commands: &[Command]| -> Html {
        html! { <div>{ for commands.iter().map(button) }</div> }
    };
    html! {
        <div class="command-group" role="group" aria-label={title.clone()}>
            <h3>{ title }</h3>
            { buttons(common) }
            <details>
                <summary class="btn sm">{ cx.t("commands-more") }{ icon("chevron") }</summary>
                { buttons(more) }
            </details>
        </div>
    }
}

/// Renders the store's command buttons at the bottom of the inspector's *Store* tab.
pub fn render_store_commands(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let id = store.id;
    let title = cx.tr("commands-store", [("store", id.to_string().into())]);
    let mut all = vec![
        commands::PAUSE.on(id),
        commands::ISOLATE.on(id),
        commands::PARTITION.command(),
        commands::HEAL.command(),
    ];
    let more = commands::STORE_GROUPS.iter().flat_map(|def| def.commands);
    all.extend(more.map(|def| def.on(id)));
    render_command_group(cx, title, all)
}

/// Renders the command buttons for the shown region and its peer on `store`.
pub fn render_region_commands(cx: ViewContext<'_>, store: &StoreFrame) -> Html {
    let Some(region) = cx.state.region() else {
        return Html::default();
    };
    let title = cx.tr("region-here", [("region", region.id.to_string().into())]);
    let mut commands = peer_commands(region, store.id);
    commands.extend(commands::REGION_COMMANDS.iter().map(|def| def.command()));
    render_command_group(cx, title, commands)
}

/// The region commands for a store, most common first.
pub fn peer_commands(region: &Region, store: StoreId) -> Vec<Command> {
    let commands = match region.peer_on(store) {
        Some(_) => commands::PEER_COMMANDS,
        None => commands::NO_PEER_COMMANDS,
    };
    commands.iter().map(|command| command.on(store)).collect()
}
