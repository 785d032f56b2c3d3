//! The playground's page. It displays the cluster and sends user actions to it, but holds no state
//! that the cluster depends on.
//!
//! * [`app`] and [`route`]: the context providers, and which page is shown.
//! * [`pages`]: the layouts.
//! * [`features`]: one directory per feature, with its components, styles and texts.
//! * [`hooks`]: how components read the model, send messages and observe the browser.
//! * [`shared_model`] and [`runtime`]: hold the model, and perform its effects.
//! * [`platform`]: wrappers around browser APIs.
//!
//! The model and its update functions need no browser, and are in the `app_logic` crate. Buttons,
//! dialogs, menus and tabs are in the `ui` crate.

pub mod app;
pub mod features;
pub mod hooks;
pub mod pages;
pub mod platform;
pub mod route;
pub mod runtime;
pub mod shared_model;

use ui::browser;

/// Renders the page into the element `#app`.
///
/// # Panics
///
/// Panics if there is no such element.
pub fn start() {
    yew::set_custom_panic_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        browser::set_root_attribute("data-failed", "panic");
    }));
    platform::texts::add_first();
    let root = browser::document().get_element_by_id("app").expect("index.html has #app");
    yew::Renderer::<app::App>::with_root(root).render();
}
