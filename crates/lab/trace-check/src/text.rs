//! The checker's translated text, which is in `www/locales/checker.*.ftl`.

use i18n::{Lang, Locale};

/// Returns the checker's translations, which are embedded in native binaries. The web app fetches
/// them instead.
#[must_use]
pub fn locale(lang: Lang) -> Locale {
    let en = include_str!("../../../../www/locales/checker.en.ftl");
    let zh = include_str!("../../../../www/locales/checker.zh-CN.ftl");
    Locale::parse(lang, lang.pick(en, zh))
}
