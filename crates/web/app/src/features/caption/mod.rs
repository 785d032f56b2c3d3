//! The caption above the stage, which says what has just happened.

mod actions;

use app_logic::features::caption::{self, Offer};
use i18n::key;
use ui::{Announcement, IconButton};
use yew::prelude::*;

use self::actions::OfferButton;
use crate::hooks::{use_element_size, use_selector, use_translation};

#[derive(Properties, PartialEq)]
pub struct CaptionProps {
    /// Uses less height, for figures.
    #[prop_or_default]
    pub compact: bool,
}

/// Has a fixed height, so that it never resizes the stage. Text that does not fit unfolds over the
/// stage on demand.
#[component]
pub fn Caption(&CaptionProps { compact }: &CaptionProps) -> Html {
    let t = use_translation();
    let caption = use_selector(caption::Caption::narrate);
    let is_tall = use_selector(|page| page.session.has_authored_waypoints());
    let is_expanded = use_state(|| false);
    let window_ref = use_node_ref();
    let text_ref = use_node_ref();
    let actions_ref = use_node_ref();
    let actions = use_element_size(&actions_ref);
    let window = use_element_size(&window_ref);
    let text = use_element_size(&text_ref);

    let toggle = {
        let is_expanded = is_expanded.clone();
        Callback::from(move |_| is_expanded.set(!*is_expanded))
    };
    let sentence = t.translate(&caption.title);
    let title = sentence.trim_end_matches(['.', '。']);
    let details: Vec<String> = caption.details.iter().map(|detail| t.translate(detail)).collect();
    let has_repair = matches!(caption.offer, Some(Offer::Restart(_) | Offer::Heal));
    let has_steps = matches!(caption.offer, Some(Offer::Steps(_)));
    let button_width = if has_repair || has_steps { actions.width } else { 0.0 };
    let fitting = if *is_tall {
        details.len()
    } else {
        caption::TextArea { width: window.width, button_width }.fitting_details(title, &details)
    };
    let (shown, folded) = details.split_at(if *is_expanded { details.len() } else { fitting });
    let tone: &str = caption.tone.into();
    let class = classes!(
        "caption",
        compact.then_some("caption--compact"),
        has_repair.then_some("caption--repair"),
        has_steps.then_some("caption--steps"),
        is_tall.then_some("caption--tall"),
        is_expanded.then_some("caption--expanded"),
        (fitting < details.len()).then_some("caption--folded"),
        (text.height > window.height + 1.0).then_some("caption--clipped"),
    );

    html! {
        <section {class} data-testid="caption" data-tone={tone}
            aria-label={t.t(key!("caption-label"))}>
            // Separate, so that a new detail does not repeat the headline.
            <Announcement text={sentence.clone()} />
            <Announcement text={join(&details)} />
            <div class="caption__card" style={format!("--actions-width: {}px", actions.width)}>
                <div class="caption__window" ref={window_ref}>
                    <div ref={text_ref} data-testid="report-text">
                        <h2 class="caption__title" data-testid="report-title">
                            { title }
                            <span class="visually-hidden">{ &sentence[title.len()..] }</span>
                        </h2>
                        { " " }
                        <p class="caption__detail" data-testid="report-details">
                            { join(shown) }
                            if !folded.is_empty() {
                                <span class="visually-hidden">{ " " }{ join(folded) }</span>
                            }
                        </p>
                    </div>
                </div>
                <div class="caption__actions" ref={actions_ref}>
                    if let Some(offer) = caption.offer.clone() {
                        <OfferButton {offer} />
                    }
                </div>
                <IconButton
                    class="caption__toggle"
                    small=true
                    icon="chevron"
                    label={t.t(if *is_expanded {
                        key!("caption-collapse")
                    } else {
                        key!("caption-expand")
                    })}
                    expanded={Some(*is_expanded)}
                    test_id="caption-toggle"
                    onclick={toggle}
                />
            </div>
        </section>
    }
}

fn join(sentences: &[String]) -> String {
    let trimmed: Vec<&str> = sentences.iter().map(|sentence| sentence.trim()).collect();
    trimmed.join(" ").replace("。 ", "。")
}
