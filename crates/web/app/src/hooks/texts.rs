//! Downloads a language for a component.

use i18n::Lang;
use ui::hooks::Translator;
use yew::{platform::spawn_local, prelude::*};

use crate::platform::texts;

/// Returns the texts in `lang`. Until they have been downloaded, it returns another language.
#[hook]
pub fn use_texts(lang: Lang) -> Translator {
    let update = use_force_update();
    let current = texts::get(lang);
    let is_missing = current.lang != lang;
    use_effect_with(lang, move |&lang| {
        if is_missing {
            spawn_local(async move {
                texts::load(lang).await;
                update.force_update();
            });
        }
    });
    current
}
