//! *Run your own Raft*. The lab worker computes a [`View`](lab_protocol::view::View), and these
//! components draw it. An open run is shown on the same stage as the playground's cluster.

mod bug_card;
mod controls;
mod evidence;
mod file;
mod listing;
mod panels;
mod run;
mod server_controls;
mod source;
mod start;
mod steps;
mod test_results;
mod tinykv;

use lab_protocol::view::Page;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use self::{
    run::RunPage,
    server_controls::ServerControls,
    start::{FirstBuild, StartPage},
    test_results::TestResults,
};
use crate::{
    features::{
        logs::Logs, playback::PlaybackBar, regions::RegionBar, stage::Stage, top_bar::TopBar,
    },
    hooks::{use_is_phone, use_selector},
};

#[function_component]
pub fn LabPage() -> Html {
    let is_phone = use_is_phone();
    let shows_cluster = *use_selector(|page| page.session.trace().is_some());
    html! {
        <div class={classes!("lab", shows_cluster.then_some("lab--with-cluster"))}>
            <TopBar />
            if shows_cluster {
                <main class="cluster-area">
                    <RegionBar />
                    <div class="cluster-area__view">
                        <Stage />
                        if !is_phone {
                            <div class="lab__logs"><Logs /></div>
                        }
                    </div>
                    <ServerControls />
                    <PlaybackBar />
                </main>
            }
            <div id="lab" class="lab__content"
                role={if shows_cluster { "complementary" } else { "main" }}>
                <LabContent />
            </div>
        </div>
    }
}

#[function_component]
fn LabContent() -> Html {
    let view = use_selector(|page| page.lab.view.clone());
    let name = *use_selector(|page| page.lab.page_name());

    // Screen readers announce the new page when its heading receives the focus.
    let node = use_node_ref();
    use_effect_with((name, node.clone()), |(_, node)| {
        let heading = node.cast::<Element>().and_then(|page| page.query_selector("h1").ok()?);
        if let Some(heading) = heading {
            let _ = heading.unchecked_into::<HtmlElement>().focus();
        }
    });
    html! {
        <section ref={node} class="lab__page" data-testid="lab-page" data-page={name}>
            { match &view.page {
                Page::Start => html! { <StartPage /> },
                Page::FirstBuild => html! { <FirstBuild /> },
                Page::Tests(tests) => html! { <TestResults tests={tests.as_ref().clone()} /> },
                Page::Run(run) => html! { <RunPage run={run.as_ref().clone()} /> },
            } }
        </section>
    }
}
