//! The default page.

use yew::prelude::*;

use super::cluster_area::ClusterArea;
use crate::features::{operations::Toolbar, side_panel::SidePanel, top_bar::TopBar};

#[function_component]
pub fn PlaygroundPage() -> Html {
    html! {
        <div class="playground">
            <TopBar />
            <div class="playground__toolbar"><Toolbar /></div>
            <ClusterArea />
            <div class="playground__side-panel"><SidePanel /></div>
        </div>
    }
}
