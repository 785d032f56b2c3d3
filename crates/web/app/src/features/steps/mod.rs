//! The *Steps* tab: one operation, step by step through `Ready`, the write batch and the disk.

mod button;
mod crash;
mod current;
mod details;

use app_logic::features::{
    playback::PlayerMsg,
    steps::{ListedStep, StepsMsg, StepsView},
};
use i18n::{key, message};
use types::id::StoreId;
use ui::{ArrowKeyGroup, Button, Choice, IconButton, Select};
use yew::prelude::*;

pub use self::{button::StepsButton, current::CurrentStep};
use self::{
    crash::CrashHere,
    details::{Details, InTheCourse},
};
use crate::hooks::{use_dispatch, use_reveal, use_selector, use_translation};

#[component]
pub fn StepsTab() -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let view = {
        let t = t.clone();
        use_selector(move |page| StepsView::new(page, &t))
    };
    let Some(view) = &*view else {
        return html! { <p class="muted">{ t.t(key!("steps-wait")) }</p> };
    };
    let items = view.items.iter().enumerate().map(|(index, item)| {
        html! {
            <Item key={item.position} item={item.clone()} {index} current={view.current}>
                if view.current == Some(index) {
                    <Details details={view.details.clone()} />
                    if item.folded > 0 {
                        <Button small=true test_id="steps-unfold"
                                onclick={dispatch.on(StepsMsg::Unfold)}>
                            { t.t(message!("steps-unfold", count = item.folded)) }
                        </Button>
                    }
                    if let Some(counterpart) = view.counterpart.clone() {
                        <InTheCourse {counterpart} />
                    }
                    if let Some(crash) = view.crash.clone() {
                        <CrashHere {crash} />
                    }
                }
            </Item>
        }
    });
    html! {
        <section class="stepper" data-testid="steps" aria-label={t.t(key!("steps-title"))}>
            <header class="stepper__header" data-sticks="">
                <h2 class="stepper__heading">{ t.format_arg(&view.heading) }</h2>
                if view.sides.len() > 1 {
                    <SideSelect sides={view.sides.clone()} side={view.side} />
                }
                if view.can_close {
                    <IconButton small=true icon="x" label={t.t(key!("steps-close"))}
                        test_id="steps-close"
                                onclick={dispatch.on(StepsMsg::Close)} />
                }
            </header>
            <ArrowKeyGroup><ol class="stepper__list">{ for items }</ol></ArrowKeyGroup>
            for remark in &view.remarks {
                <p class="muted" data-testid="steps-remark">{ remark }</p>
            }
            if view.can_run_further {
                <Button small=true icon="play" test_id="steps-run"
                    onclick={dispatch.on(StepsMsg::RunFurther)}>
                    { t.t(key!("steps-run")) }
                </Button>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct SideSelectProps {
    sides: Vec<StoreId>,
    side: Option<StoreId>,
}

/// Chooses the store whose steps are listed.
#[component]
fn SideSelect(SideSelectProps { sides, side }: &SideSelectProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let all = Choice { value: AttrValue::default(), label: t.t(key!("steps-all")).into() };
    let stores = sides
        .iter()
        .map(|store| Choice { value: store.to_string().into(), label: store.to_string().into() });
    let onchange = dispatch.callback({
        let sides = sides.clone();
        move |name: String| {
            StepsMsg::Side(sides.iter().copied().find(|store| store.to_string() == name))
        }
    });
    html! {
        <Select class="stepper__side" test_id="steps-side" label={t.t(key!("steps-side"))}
            {onchange}
            options={stores.chain([all]).collect::<Vec<_>>()}
            value={side.map(|store| store.to_string()).unwrap_or_default()} />
    }
}

#[derive(Properties, PartialEq)]
struct ItemProps {
    item: ListedStep,
    index: usize,
    /// The index of the current step.
    current: Option<usize>,
    children: Html,
}

#[component]
fn Item(ItemProps { item, index, current, children }: &ItemProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let is_current = *current == Some(*index);
    let node = use_reveal(is_current.then_some(()));
    let class = classes!(
        "step",
        is_current.then_some("step--current"),
        (Some(*index) < *current).then_some("step--done"),
    );
    html! {
        <li ref={node} {class} data-testid="operation-step" data-step={item.name.clone()}
            aria-current={is_current.then_some("step")}>
            <button type="button" class="step__title"
                onclick={dispatch.on(PlayerMsg::ShowWaypoint(*index))}>
                <span class="step__marker">{ index + 1 }</span>
                { t.translate(&item.title) }
            </button>
            if is_current {
                <div class="step__body">{ children.clone() }</div>
            }
        </li>
    }
}
