//! *Write*, the six operations, and *More*.

use app_logic::{Msg, Overlay, features::operations::Operation};
use i18n::key;
use ui::{ArrowKeyGroup, Button, Variant};
use yew::prelude::*;

use super::more::MoreMenu;
use crate::hooks::{use_dispatch, use_element_size, use_is_phone, use_selector, use_translation};

/// The space that a button needs on average along the toolbar, in pixels.
const BUTTON_WIDTH: f64 = 48.0;
const BUTTON_HEIGHT: f64 = 52.0;

/// The element ID of the *More* button.
pub(super) const MORE_ID: &str = "tool-more";

#[derive(Properties, PartialEq)]
pub struct ToolbarProps {
    /// Lays the buttons out in a row. On a phone, they always are.
    #[prop_or_default]
    pub horizontal: bool,
}

/// Operations that do not fit move into the *More* menu.
#[component]
pub fn Toolbar(props: &ToolbarProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let operations = use_selector(Operation::all);
    let is_more_open = use_selector(|page| page.overlay == Some(Overlay::MoreMenu));
    let is_restricted = use_selector(|page| page.session.address.allowed.is_some());
    let is_recording =
        use_selector(|page| page.session.shows_recording() && !page.session.shows_figure());
    let is_phone = use_is_phone();
    let is_horizontal = is_phone || props.horizontal;
    let node = use_node_ref();
    let size = use_element_size(&node);

    // A phone has no height to spare for the toolbar beside a recording's heading and stages.
    let is_hidden = is_phone && *is_recording;
    let slots = if is_horizontal { size.width / BUTTON_WIDTH } else { size.height / BUTTON_HEIGHT };
    let capacity = if size.width > 0.0 { (slots as usize).saturating_sub(1) } else { usize::MAX };
    let mut operations = operations.to_vec();
    Operation::put_restart_last(&mut operations, capacity);
    let (shown, overflow) = operations.split_at(capacity.min(operations.len()));
    // Keys by position keep the focus in place, also when *Heal* replaces *Partition*.
    let buttons = shown.iter().enumerate().map(|(position, operation)| {
        html! { <Tool key={position} operation={operation.clone()} /> }
    });

    html! {
        <>
            <div
                ref={node}
                class={classes!("toolbar", is_horizontal.then_some("toolbar--horizontal"))}
                hidden={is_hidden}
                role="toolbar"
                aria-label={t.t(key!("tools-label"))}
                aria-orientation={if is_horizontal { "horizontal" } else { "vertical" }}
                data-testid="toolbar"
            >
                <ArrowKeyGroup>
                    // Yew uses keys only if all siblings have one.
                    <>{ for buttons }</>
                    if !*is_restricted || !overflow.is_empty() {
                        <Button
                            class="toolbar__button"
                            id={MORE_ID}
                            icon="more"
                            variant={Variant::Quiet}
                            expanded={Some(*is_more_open)}
                            test_id="more-menu"
                            onclick={dispatch.on(Msg::Open(Overlay::MoreMenu))}
                        >
                            { t.t(key!("operations-more")) }
                        </Button>
                    }
                </ArrowKeyGroup>
            </div>
            if *is_more_open {
                <MoreMenu overflow={overflow.to_vec()} />
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct ToolProps {
    operation: Operation,
}

#[component]
fn Tool(ToolProps { operation }: &ToolProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();

    let class = classes!(
        "toolbar__button",
        (operation.id == "write").then_some("toolbar__button--write"),
        operation.is_repair.then_some("toolbar__button--repair"),
    );
    let reason = operation.action.as_ref().err().map(|reason| AttrValue::from(t.t(reason.key())));

    html! {
        <Button
            {class}
            id={format!("tool-{}", operation.id)}
            icon={operation.icon}
            variant={Variant::Quiet}
            pressed={operation.is_active.then_some(true)}
            title={t.t(operation.hint())}
            disabled_reason={reason}
            test_id={format!("do-{}", operation.id)}
            onclick={operation.action.clone().map(|msg| dispatch.on(msg)).unwrap_or_default()}
        >
            { t.t(operation.label) }
        </Button>
    }
}
