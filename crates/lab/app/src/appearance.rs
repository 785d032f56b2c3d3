//! The theme and the language, which this page shares with the playground. As there, the URL takes
//! precedence over the saved choice.

use i18n::{Lang, key};
use ui::{
    Choice, Select, browser,
    hooks::use_translation,
    storage::{self, LANGUAGE_KEY, THEME_KEY},
};
use web_sys::Url;
use yew::prelude::*;

use crate::history;

fn page_url() -> Url {
    browser::document().url().and_then(|url| Url::new(&url)).expect("the page has a valid URL")
}

pub(crate) fn initial_language() -> Lang {
    let named = page_url().search_params().get(LANGUAGE_KEY);
    named.and_then(|tag| Lang::from_tag(&tag)).unwrap_or_else(storage::preferred_language)
}

/// The name of the theme that `early.js` has applied.
pub(crate) fn initial_theme() -> String {
    let root = browser::document().document_element();
    root.and_then(|root| root.get_attribute("data-theme")).unwrap_or_default()
}

/// Saves a choice, and removes it from the URL, where it would take precedence after a reload.
fn save(key: &str, value: &str) {
    storage::save(key, value);
    let url = page_url();
    url.search_params().delete(key);
    history::replace_url(&url.href());
}

/// The URL of the playground. With a `symptom`, it opens *My test fails* and looks up that text.
pub(crate) fn playground_url(symptom: Option<&str>) -> String {
    let url = page_url();
    if let Some(symptom) = symptom {
        url.search_params().set("symptom", symptom);
    }
    format!("../{}", url.search())
}

#[derive(Properties, PartialEq)]
pub(crate) struct ThemeSelectProps {
    pub(crate) value: AttrValue,
    pub(crate) onchange: Callback<String>,
}

#[component]
pub(crate) fn ThemeSelect(props: &ThemeSelectProps) -> Html {
    let t = use_translation();
    let options = vec![
        Choice { value: "auto".into(), label: t.t(key!("theme-auto")).into() },
        Choice { value: "light".into(), label: t.t(key!("theme-light")).into() },
        Choice { value: "dark".into(), label: t.t(key!("theme-dark")).into() },
    ];
    let onchange = props.onchange.reform(|theme: String| {
        save(THEME_KEY, &theme);
        browser::set_root_attribute("data-theme", &theme);
        theme
    });
    html! {
        <Select test_id="theme" label={t.t(key!("theme-label"))} value={&props.value}
            {options} {onchange} />
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct LanguageSelectProps {
    pub(crate) onchange: Callback<Lang>,
}

#[component]
pub(crate) fn LanguageSelect(props: &LanguageSelectProps) -> Html {
    let t = use_translation();
    let choice = |lang: Lang| Choice { value: lang.tag().into(), label: lang.native_name().into() };
    let options = Lang::ALL.map(choice).to_vec();
    let onchange = props.onchange.reform(|tag: String| {
        save(LANGUAGE_KEY, &tag);
        Lang::from_tag(&tag).unwrap_or_default()
    });
    html! {
        <Select test_id="lang" label={t.t(key!("language-label"))} value={t.lang.tag()}
            {options} {onchange} />
    }
}
