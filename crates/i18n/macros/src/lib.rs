//! Includes the Fluent files, and checks keys and variables against them at compile time. Use it
//! through `i18n`.

mod catalog;

use std::{collections::BTreeMap, path::PathBuf, sync::Mutex};

use proc_macro::TokenStream;

use self::catalog::Catalog;

/// By [`catalog::family_locales`], because an editor expands the macros of all crates in one
/// process.
static CATALOGS: Mutex<BTreeMap<Option<PathBuf>, Catalog>> = Mutex::new(BTreeMap::new());

/// `check!("key", a, b)` compiles only if the message `key` has the variables `a` and `b`. With `_`
/// for a key that is chosen at run time, some message must have them.
#[proc_macro]
pub fn check(input: TokenStream) -> TokenStream {
    let input = input.to_string();
    let mut words = input.split(',').map(str::trim);
    let key = words.next().filter(|key| *key != "_").map(|key| key.trim_matches('"'));
    let mut catalogs = CATALOGS.lock().expect("no expansion has panicked");
    let catalog = catalogs.entry(catalog::family_locales()).or_insert_with(Catalog::read);
    let code = match catalog.check(key, words) {
        // Cargo compiles the caller again when an included file changes.
        Ok(Some(file)) => format!("const _: &str = include_str!({file:?});"),
        Ok(None) => String::new(),
        Err(error) => format!("compile_error!({error:?});"),
    };
    code.parse().expect("the code is valid Rust")
}

/// `include_texts!("en")` is a string with all Fluent files of that language.
///
/// A build script would have to watch the features' directories, and would then also run for a
/// change of style.
#[proc_macro]
pub fn include_texts(input: TokenStream) -> TokenStream {
    let files = catalog::find_files(input.to_string().trim_matches('"'));
    let parts: Vec<String> = files
        .iter()
        .map(|file| format!("include_str!({:?}), '\\n'", file.to_string_lossy()))
        .collect();
    format!("concat!({})", parts.join(", ")).parse().expect("the code is valid Rust")
}
