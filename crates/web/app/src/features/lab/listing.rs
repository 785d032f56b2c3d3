//! The lesson's source code. The user clicks the line that they think has the bug.

use i18n::key;
use lab_protocol::{
    Command,
    view::{Guess, Listing},
};
use yew::prelude::*;

use super::controls::{Paragraph, WorkerButton};
use crate::{
    hooks::{use_dispatch, use_translation},
    ui::Icon,
};

#[derive(Properties, PartialEq)]
pub(super) struct ListingPanelProps {
    pub(super) listing: Listing,
}

#[function_component]
pub(super) fn ListingPanel(props: &ListingPanelProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let Listing { functions, guess } = &props.listing;
    html! {
        <section class="lab-panel">
            <h2 class="lab__subheading">{ t.t(key!("find-choose")) }</h2>
            for lines in functions {
                <div class="source">
                    for line in lines {
                        <button type="button" data-testid="lab-line"
                            data-line={line.number.to_string()}
                            class={classes!(
                                "source__line",
                                line.is_marked.then_some("source__line--marked"),
                            )}
                            onclick={dispatch.on(Command::Guess(line.number))}>
                            <span class="source__number">{ line.number }</span>{ &line.text }
                        </button>
                        if let Some(guess) = guess.as_ref().filter(|_| line.is_marked) {
                            <GuessResult guess={guess.clone()} />
                        }
                    }
                </div>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct GuessResultProps {
    guess: Guess,
}

#[function_component]
fn GuessResult(props: &GuessResultProps) -> Html {
    let t = use_translation();
    let Guess { status, correction, button } = &props.guess;
    html! {
        <div class="source__guess" role="status" data-testid="lab-guess"
            data-guess={status.state.to_string()}>
            <p class="verdict">
                <Icon name={status.icon.to_string()} class="verdict__icon" />
                <b>{ t.format_arg(&status.name) }</b>
            </p>
            <Paragraph text={status.summary.clone()} />
            if let Some(code) = correction {
                <pre class="mono">{ code }</pre>
            }
            if let Some(button) = button {
                <WorkerButton button={button.clone()} />
            }
        </div>
    }
}
