//! The line above the caption that names a recording or a copy.

use app_logic::features::playback::Heading;
use i18n::key;
use ui::RichText;
use yew::prelude::*;

use super::outage::OutageLinks;
use crate::{
    features::bugs::BugControls,
    hooks::{use_selector, use_translation},
};

/// Says what is displayed instead of the user's cluster.
#[component]
pub fn RunHeading() -> Html {
    let t = use_translation();
    let heading = use_selector(Heading::new);
    let Some(heading) = &*heading else {
        return Html::default();
    };
    let kind: &str = heading.kind.into();
    let title = t.format_arg(&heading.title);
    html! {
        <section class="run-heading" aria-label={t.t(key!("run-label"))} data-testid="run-heading"
                 data-kind={kind}>
            <p class="run-heading__title" title={title.clone()}>
                <span class="badge run-heading__kind">{ t.t(heading.kind.label()) }</span>
                <RichText text={title} />
            </p>
            <BugControls />
            <OutageLinks />
        </section>
    }
}
