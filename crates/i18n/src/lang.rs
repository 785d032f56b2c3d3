//! The supported languages.

use serde::{Deserialize, Serialize};

/// A supported language. `docs/internals/page.md` lists the steps for adding one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Lang {
    /// English.
    #[default]
    En,
    /// Simplified Chinese.
    Zh,
}

impl Lang {
    /// All languages, in menu order.
    pub const ALL: [Self; 2] = [Self::En, Self::Zh];

    /// The BCP 47 tag, as used in file names, URLs and storage.
    #[must_use]
    pub const fn tag(self) -> &'static str {
        match self {
            Self::En => "en",
            Self::Zh => "zh-CN",
        }
    }

    /// The name of the language in the language itself.
    #[must_use]
    pub const fn native_name(self) -> &'static str {
        match self {
            Self::En => "English",
            Self::Zh => "中文",
        }
    }

    /// The language code: the BCP 47 tag without its region subtag, such as `zh`.
    #[must_use]
    pub fn code(self) -> &'static str {
        primary_subtag(self.tag())
    }

    /// The language of a tag such as `zh`, `zh-CN` or `en-GB`.
    #[must_use]
    pub fn from_tag(tag: &str) -> Option<Self> {
        let code = primary_subtag(tag);
        Self::ALL.into_iter().find(|lang| lang.code().eq_ignore_ascii_case(code))
    }

    /// Returns the argument `zh` if this language is Chinese, and the argument `en` otherwise.
    /// Lessons and the symptom catalog exist only in English and Chinese.
    pub fn pick<T>(self, en: T, zh: T) -> T {
        if self == Self::Zh { zh } else { en }
    }
}

fn primary_subtag(tag: &str) -> &str {
    tag.split(['-', '_']).next().unwrap_or_default()
}
