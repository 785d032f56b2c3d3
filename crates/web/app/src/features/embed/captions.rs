use std::rc::Rc;

use app_logic::features::embed::{CaptionsView, FigureCaption};
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct FigureCaptionsProps {
    pub view: Rc<CaptionsView>,
}

/// The caption of the current stage. The others are invisible and share its place, so that the
/// figure keeps its height and no caption is clipped.
#[function_component]
pub(super) fn FigureCaptions(FigureCaptionsProps { view }: &FigureCaptionsProps) -> Html {
    let t = use_translation();
    html! {
        <div class="figure__text stage-captions">
            <p role="status" data-testid="stage-caption">
                if let Some(transition) = &view.transition {
                    <span class="muted">{ t.translate(transition) }</span>
                } else if let Some(caption) = view.captions.get(view.current) {
                    { caption_text(caption) }
                }
            </p>
            for caption in &view.captions {
                <p class="stage-captions__spacer">{ caption_text(caption) }</p>
            }
        </div>
    }
}

fn caption_text(caption: &FigureCaption) -> Html {
    html! {
        <>
            if let Some(label) = &caption.label {
                <b>{ format!("({label}) ") }</b>
            }
            { &caption.text }
        </>
    }
}
