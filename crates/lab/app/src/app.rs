//! The root component: the context providers, the top bar and the current screen.

use i18n::{Lang, include_texts, key};
use lab_protocol::{
    Command,
    view::{FileStatus, Page, View},
};
use ui::{
    IconSprite, browser,
    hooks::{Translator, use_file_drop, use_translation},
};
use wasm_bindgen::JsCast;
use web_sys::{Element, File, HtmlElement};
use yew::prelude::*;

use crate::{
    appearance::{self, LanguageSelect, ThemeSelect},
    history::use_report_entry,
    report::ReportPage,
    results::TestResults,
    start::{FirstBuild, StartPage},
    worker::{Worker, use_worker},
};

#[component]
pub(crate) fn App() -> Html {
    let view = use_state_eq(View::default);
    let worker = use_memo((), |()| Worker::new(view.setter()));
    let lang = use_state_eq(appearance::initial_language);
    let translator = use_memo(*lang, |lang| {
        Translator::new(*lang, lang.pick(include_texts!("en"), include_texts!("zh-CN")))
    });
    use_effect_with(translator.clone(), |t| {
        browser::set_root_attribute("lang", t.lang.tag());
        browser::document().set_title(&t.t(key!("start-title")));
    });
    let onlanguage = use_callback(lang.setter(), |chosen, lang| lang.set(chosen));

    html! {
        <ContextProvider<Translator> context={Translator::clone(&translator)}>
            <ContextProvider<Worker> context={Worker::clone(&worker)}>
                <ContextProvider<Option<FileStatus>> context={view.file.clone()}>
                    <IconSprite />
                    <div class="lab" translate="no">
                        <TopBar {onlanguage} />
                        <Screen page={view.page.clone()} />
                    </div>
                </ContextProvider<Option<FileStatus>>>
            </ContextProvider<Worker>>
        </ContextProvider<Translator>>
    }
}

#[derive(Properties, PartialEq)]
struct TopBarProps {
    onlanguage: Callback<Lang>,
}

#[component]
fn TopBar(props: &TopBarProps) -> Html {
    let t = use_translation();
    let theme = use_state_eq(appearance::initial_theme);
    let ontheme = use_callback(theme.setter(), |chosen, theme| theme.set(chosen));
    html! {
        <header class="lab__top">
            <a class="lab__brand" data-testid="home" href={appearance::playground_url(None)}>
                { "Raft Playground" }
            </a>
            <span class="lab__name">{ t.t(key!("start-title")) }</span>
            <ThemeSelect value={String::clone(&theme)} onchange={ontheme} />
            <LanguageSelect onchange={&props.onlanguage} />
        </header>
    }
}

#[derive(Properties, PartialEq)]
struct ScreenProps {
    page: Page,
}

#[component]
fn Screen(props: &ScreenProps) -> Html {
    let worker = use_worker();
    use_report_entry(matches!(props.page, Page::Report(_)), worker.on(Command::Back));
    use_file_drop(Callback::from(move |files: Vec<File>| {
        if let Some(file) = files.first() {
            worker.open(file);
        }
    }));
    let (name, screen) = match props.page.clone() {
        Page::Start => ("start", html! { <StartPage /> }),
        Page::FirstBuild => ("first-build", html! { <FirstBuild /> }),
        Page::Tests(tests) => ("tests", html! { <TestResults tests={*tests} /> }),
        Page::Report(report) => ("report", html! { <ReportPage report={*report} /> }),
    };

    // Screen readers announce the new screen when its heading receives the focus.
    let node = use_node_ref();
    use_effect_with((name, node.clone()), |(_, node)| {
        let Some(main) = node.cast::<Element>() else { return };
        main.set_scroll_top(0);
        if let Ok(Some(heading)) = main.query_selector("h1") {
            let _ = heading.unchecked_into::<HtmlElement>().focus();
        }
    });

    html! {
        <main ref={node} class="lab__content">
            <div class="lab__page" data-testid="lab-page" data-page={name}>{ screen }</div>
        </main>
    }
}
