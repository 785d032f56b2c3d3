//! Checks Fluent keys and variables at compile time. Use it through `i18n::key!` and
//! `i18n::message!`.

mod catalog;

use std::sync::LazyLock;

use proc_macro::TokenStream;

use self::catalog::Catalog;

static CATALOG: LazyLock<Catalog> = LazyLock::new(Catalog::read);

/// `check!("key", a, b)` compiles only if the message `key` has the variables `a` and `b`. With `_`
/// for a key that is chosen at run time, some message must have them.
#[proc_macro]
pub fn check(input: TokenStream) -> TokenStream {
    let input = input.to_string();
    let mut words = input.split(',').map(str::trim);
    let key = words.next().filter(|key| *key != "_").map(|key| key.trim_matches('"'));
    let code = match CATALOG.check(key, words) {
        // Cargo compiles the caller again when an included file changes.
        Ok(Some(file)) => format!("const _: &str = include_str!({file:?});"),
        Ok(None) => String::new(),
        Err(error) => format!("compile_error!({error:?});"),
    };
    code.parse().expect("the code is valid Rust")
}
