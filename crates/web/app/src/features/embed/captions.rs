use std::rc::Rc;

use app_logic::features::embed::{CaptionsView, FigureCaption};
use ui::Announcement;
use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub(super) struct FigureCaptionsProps {
    pub view: Rc<CaptionsView>,
}

/// The caption of the current stage. The others are invisible and share its place, so that the
/// figure keeps its height and no caption is clipped.
#[component]
pub(super) fn FigureCaptions(FigureCaptionsProps { view }: &FigureCaptionsProps) -> Html {
    let t = use_translation();
    let current = view.captions.get(view.current);
    let transition = view.transition.as_ref().map(|transition| t.translate(transition));
    let spoken = transition.clone().or_else(|| Some(current?.text.clone()));
    html! {
        <div class="figure__text stage-captions">
            <Announcement text={spoken.unwrap_or_default()} />
            <p data-testid="stage-caption">
                if let Some(transition) = transition {
                    <span class="muted">{ transition }</span>
                } else if let Some(caption) = current {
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
