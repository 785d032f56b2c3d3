use std::rc::Rc;

use app_logic::features::embed::{StageCaption, StagesView};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct StageCaptionsProps {
    pub stages: Rc<StagesView>,
}

/// The caption of the current stage. The others are invisible and share its place, so that the
/// figure keeps its height and no caption is clipped.
#[function_component]
pub(super) fn StageCaptions(StageCaptionsProps { stages }: &StageCaptionsProps) -> Html {
    html! {
        <div class="figure__text stage-captions">
            <p role="status" data-testid="stage-caption">
                { stages.captions.get(stages.current).map(caption_text).unwrap_or_default() }
            </p>
            for caption in &stages.captions {
                <p class="stage-captions__spacer">{ caption_text(caption) }</p>
            }
        </div>
    }
}

fn caption_text(caption: &StageCaption) -> Html {
    html! {
        <>
            if let Some(label) = &caption.label {
                <b>{ format!("({label}) ") }</b>
            }
            { &caption.text }
        </>
    }
}
