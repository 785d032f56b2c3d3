//! The lab's translated text, which is in `crates/lab/locales`.

use i18n::{Lang, Locale, include_texts};

/// Returns all texts of the lab in one language.
#[must_use]
pub fn locale(lang: Lang) -> Locale {
    Locale::parse(lang, lang.pick(include_texts!("en"), include_texts!("zh-CN")))
}
