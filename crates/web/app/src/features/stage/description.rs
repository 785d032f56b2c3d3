//! The stage in words.

use app_logic::features::stage::Scene;
use i18n::key;
use yew::prelude::*;

use crate::hooks::{use_selector, use_translation};

/// Describes the displayed moment. It is empty until there is one.
#[component]
pub fn StageDescription() -> Html {
    let t = use_translation();
    let sentences =
        use_selector(|page| page.session.frame().is_some().then(|| Scene::new(page).describe()));
    html! {
        if let Some(sentences) = &*sentences {
            <section class="stage-description" data-testid="describe">
                <h3>{ t.t(key!("describe-title")) }</h3>
                for sentence in sentences {
                    <p>{ t.translate(sentence) }</p>
                }
            </section>
        }
    }
}
