use app_logic::{
    Msg,
    features::stage::{Prompt, Rect, StageMsg, Tool},
};
use i18n::key;
use ui::browser::{document, focused_element};
use ui::{Button, Variant};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::hooks::use_translation;

const CONFIRM_ID: &str = "tool-confirm";

#[derive(Properties, PartialEq)]
pub struct ToolPromptProps {
    pub prompt: Prompt,
    pub rect: Rect,
    pub onaction: Callback<Msg>,
}

/// Asks for the target of the active tool, and offers a default.
#[component]
pub fn ToolPrompt(props: &ToolPromptProps) -> Html {
    let ToolPromptProps { prompt, onaction, .. } = props;
    let t = use_translation();
    use_effect_with(prompt.tool, |_| focus_confirm_button());

    let name = match prompt.tool {
        Tool::Partition => "partition",
        Tool::Voters => "voters",
        Tool::Select | Tool::Pick(_) => "pick",
    };
    let problem = prompt.problem.map(|reason| AttrValue::from(t.t(reason.key())));
    let hint = prompt.warning().map_or_else(|| t.translate(&prompt.hint), |why| t.t(why.key()));
    // Enter confirms everywhere else. Here it must press the focused button, which may be Cancel.
    let onkeydown = |event: KeyboardEvent| {
        if event.key() == "Enter" {
            event.stop_propagation();
        }
    };
    let cut_one_way = onaction.reform(|_| StageMsg::Partition { one_way: true }.into());
    html! {
        <div class="prompt" style={props.rect.style()} role="group" data-testid="prompt"
            aria-labelledby="tool-hint" {onkeydown}>
            <div class="prompt__card">
                <p id="tool-hint" role="status" title={hint.clone()}
                    data-testid={format!("{name}-change")}
                    class={classes!("prompt__hint", prompt.warning().map(|_| "stage__warning"))}>
                    { hint.clone() }
                </p>
                <Button id={CONFIRM_ID} variant={Variant::Primary} small=true
                    test_id={format!("{name}-apply")} disabled_reason={problem.clone()}
                    onclick={onaction.reform(|_| Msg::ApplyTool)}>
                    { t.translate(&prompt.action) }<kbd class="prompt__key">{ "Enter" }</kbd>
                </Button>
                if prompt.tool == Tool::Partition {
                    <Button small=true test_id="partition-one-way" disabled_reason={problem.clone()}
                        title={t.t(key!("partition-one-way-explained"))}
                        onclick={cut_one_way}>
                        { t.t(key!("partition-one-way")) }
                    </Button>
                }
                <Button small=true variant={Variant::Quiet} test_id={format!("{name}-cancel")}
                    onclick={onaction.reform(|_| StageMsg::SelectTool(Tool::Select).into())}>
                    { t.t(key!("partition-cancel")) }
                </Button>
            </div>
        </div>
    }
}

/// Moves the focus to the prompt, and returns the function that moves it back when the tool ends.
fn focus_confirm_button() -> impl FnOnce() {
    let previous = document().active_element();
    focus(document().get_element_by_id(CONFIRM_ID));
    move || {
        let is_unclaimed =
            focused_element().is_none_or(|control| control.matches(".prompt *") == Ok(true));
        if is_unclaimed {
            focus(previous);
        }
    }
}

fn focus(element: Option<web_sys::Element>) {
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}
