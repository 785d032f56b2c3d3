//! The default page.

use i18n::key;
use yew::prelude::*;

use super::cluster_area::ClusterArea;
use crate::{
    features::{operations::Toolbar, side_panel::SidePanel, top_bar::TopBar},
    hooks::use_translation,
};

#[component]
pub fn PlaygroundPage() -> Html {
    let t = use_translation();
    html! {
        <div class="playground">
            <TopBar />
            <section class="playground__toolbar" aria-label={t.t(key!("tools-label"))}>
                <Toolbar />
            </section>
            <ClusterArea />
            <div class="playground__side-panel"><SidePanel /></div>
        </div>
    }
}
