//! The keys and variables of all English texts. Tests compare the other languages with them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::PathBuf,
};

use fluent_syntax::{
    ast::{Entry, Expression, InlineExpression, Pattern, PatternElement},
    parser,
};

/// Returns the directory of the crate that is being compiled. `env!` would be stale after the
/// repository has been moved, because Cargo does not rebuild this macro then.
fn package_dir() -> PathBuf {
    std::env::var_os("CARGO_MANIFEST_DIR").expect("Cargo runs the compiler").into()
}

/// Returns the `locales` directory next to the crate that is being compiled. A family that has one
/// is a product of its own, and does not use the playground's texts.
pub(crate) fn family_locales() -> Option<PathBuf> {
    Some(package_dir().with_file_name("locales")).filter(|dir| dir.is_dir())
}

/// Returns the Fluent files in the language `tag` that the crate being compiled may use.
pub(crate) fn find_files(tag: &str) -> Vec<PathBuf> {
    let package = package_dir();
    let root = package.ancestors().find(|dir| dir.join("Cargo.lock").is_file());
    let workspace = glob::Pattern::escape(&root.expect("a workspace member").to_string_lossy());
    let patterns = match family_locales() {
        Some(dir) => [
            format!("{workspace}/crates/web/ui/src/{tag}.ftl"),
            format!("{}/[!.]*.{tag}.ftl", glob::Pattern::escape(&dir.to_string_lossy())),
        ],
        None => [
            format!("{workspace}/crates/web/*/src/**/{tag}.ftl"),
            format!("{workspace}/www/locales/[!.]*.{tag}.ftl"),
        ],
    };
    let paths = patterns.iter().flat_map(|pattern| glob::glob(pattern).expect("a valid pattern"));
    paths.map(|path| path.expect("a readable directory")).collect()
}

#[derive(Default)]
pub(crate) struct Catalog(BTreeMap<String, Definition>);

struct Definition {
    file: String,
    variables: BTreeSet<String>,
}

impl Catalog {
    pub(crate) fn read() -> Self {
        let mut catalog = Self::default();
        for path in find_files("en") {
            let text = fs::read_to_string(&path).expect("a readable file");
            catalog.add(&path.to_string_lossy(), &text);
        }
        catalog
    }

    /// Skips malformed messages, so that using one is an error.
    fn add(&mut self, file: &str, text: &str) {
        let (Ok(resource) | Err((resource, _))) = parser::parse(text);
        for entry in &resource.body {
            if let Entry::Message(message) = entry {
                let variables = message.value.iter().flat_map(variables_in_pattern).collect();
                let definition = Definition { file: file.to_owned(), variables };
                self.0.insert(message.id.name.to_owned(), definition);
            }
        }
    }

    /// Returns the file that defines `key`, or what is wrong with the key or the variables.
    pub(crate) fn check<'a>(
        &self,
        key: Option<&str>,
        variables: impl IntoIterator<Item = &'a str>,
    ) -> Result<Option<&str>, String> {
        let mut variables = variables.into_iter();
        let Some(key) = key else {
            let is_known = |name| self.0.values().any(|known| known.variables.contains(name));
            return match variables.find(|name| !is_known(*name)) {
                Some(name) => Err(format!("no English text has the variable `${name}`")),
                None => Ok(None),
            };
        };
        let definition = self.0.get(key).ok_or_else(|| format!("no `en.ftl` defines `{key}`"))?;
        match variables.find(|name| !definition.variables.contains(*name)) {
            Some(name) => Err(format!("the text `{key}` has no variable `${name}`")),
            None => Ok(Some(&definition.file)),
        }
    }
}

fn variables_in_pattern(pattern: &Pattern<&str>) -> Vec<String> {
    let variables = |element: &PatternElement<&str>| match element {
        PatternElement::Placeable { expression } => variables_in_expression(expression),
        PatternElement::TextElement { .. } => Vec::new(),
    };
    pattern.elements.iter().flat_map(variables).collect()
}

fn variables_in_expression(expression: &Expression<&str>) -> Vec<String> {
    let (inline, variants) = match expression {
        Expression::Inline(inline) => (inline, &[][..]),
        Expression::Select { selector, variants } => (selector, variants.as_slice()),
    };
    let mut names: Vec<String> =
        variants.iter().flat_map(|variant| variables_in_pattern(&variant.value)).collect();
    if let InlineExpression::VariableReference { id } = inline {
        names.push(id.name.to_owned());
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXTS: &str = "\
plain = Nothing to fill in
follow = { $count ->
    [one] One store follows
   *[other] They follow { $leader }
}
";

    #[test]
    fn misspelled_keys_and_variables_are_errors() {
        let mut catalog = Catalog::default();
        catalog.add("en.ftl", TEXTS);
        assert_eq!(catalog.check(Some("follow"), ["count", "leader"]), Ok(Some("en.ftl")));
        assert_eq!(catalog.check(None, ["leader"]), Ok(None));

        assert!(catalog.check(Some("folow"), []).is_err());
        assert!(catalog.check(Some("follow"), ["leeder"]).is_err());
        assert!(catalog.check(Some("plain"), ["leader"]).is_err());
        assert!(catalog.check(None, ["leeder"]).is_err());
    }
}
