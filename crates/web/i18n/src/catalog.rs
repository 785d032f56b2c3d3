//! The texts of a locale file in the syntax of Project Fluent.
//!
//! Our files use variables and choices by number, and nothing else of Fluent. So a text is read
//! when it is needed, in few lines. `fluent-bundle` would be a tenth of the page's program, and
//! `fluent-syntax` alone delays each start. A test compares every text with the latter.

use crate::Lang;

/// The texts of one language.
pub(super) struct Catalog {
    lang: Lang,
    file: String,
    /// Where each message begins, in the order of their keys.
    begins: Vec<usize>,
}

/// A value for a text.
pub(super) enum Value {
    /// Inserted as it is.
    Text(String),
    /// A number that selects variants, and its formatted digits.
    Number(u64, String),
}

/// The key of the message at the start of `text`.
fn key(text: &str) -> &str {
    text.split(' ').next().unwrap_or_default()
}

impl Catalog {
    /// Reads the content of a locale file.
    pub(super) fn read(lang: Lang, text: &str) -> Self {
        let (mut begins, mut at) = (Vec::new(), 0);
        for line in text.split_inclusive('\n') {
            if line.starts_with(|sign: char| sign.is_ascii_lowercase()) {
                let is_before = |other: &usize| key(&text[*other..]) < key(line);
                begins.insert(begins.partition_point(is_before), at);
            }
            at += line.len();
        }
        Self {
            lang,
            file: text.to_owned(),
            begins,
        }
    }

    /// Adds the content of another locale file in the same language.
    pub(super) fn add(&mut self, text: &str) {
        *self = Self::read(self.lang, &format!("{}{text}", self.file));
    }

    /// The value and the attributes of a message, with `    .` between them.
    fn message(&self, wanted: &str) -> Option<&str> {
        let is_before = |begin: &usize| key(&self.file[*begin..]) < wanted;
        let begin = *self.begins.get(self.begins.partition_point(is_before))?;
        let text = &self.file[begin..];
        let value = text.strip_prefix(wanted)?.strip_prefix(" =")?;
        let is_next =
            |line: &str| line.starts_with(|sign: char| sign == '#' || sign.is_ascii_lowercase());
        let mut lines = value.split_inclusive('\n');
        let first = lines.next()?.len();
        let rest = lines.take_while(|line| !is_next(line));
        Some(&value[..first + rest.map(str::len).sum::<usize>()])
    }

    /// Whether there is a text for `key`.
    pub(super) fn has(&self, key: &str) -> bool {
        self.message(key).is_some()
    }

    /// The text for `key` with these values; absent if there is none.
    pub(super) fn text(&self, key: &str, values: &[(&str, Value)]) -> Option<String> {
        let pattern = self.message(key)?.split("\n    .").next()?;
        let mut text = String::new();
        self.write(&mut text, pattern.trim(), values);
        Some(text)
    }

    /// The attribute `name` of the text for `key`; absent if it has none.
    pub(super) fn attribute(&self, key: &str, name: &str) -> Option<String> {
        let mut attributes = self.message(key)?.split("\n    .").skip(1);
        let pattern = attributes.find_map(|one| one.strip_prefix(name)?.strip_prefix(" ="))?;
        Some(pattern.trim().to_owned())
    }

    /// Writes a pattern: text, `{ $variable }`, and `{ $count -> [one] text *[other] text }`.
    fn write(&self, out: &mut String, mut pattern: &str, values: &[(&str, Value)]) {
        while let Some((text, rest)) = pattern.split_once('{') {
            out.push_str(text);
            let inside;
            (inside, pattern) = rest.split_at(closing(rest));
            pattern = &pattern[1..];
            let (name, variants) = inside.split_once("->").unwrap_or((inside, ""));
            let name = name.trim().trim_start_matches('$');
            let value = values.iter().find(|(known, _)| *known == name);
            match value.map(|(_, value)| value) {
                Some(Value::Text(text) | Value::Number(_, text)) if variants.is_empty() => {
                    out.push_str(text);
                }
                Some(Value::Number(count, _)) => {
                    self.write(out, self.variant(variants, Some(*count)), values);
                }
                _ => self.write(out, self.variant(variants, None), values),
            }
        }
        out.push_str(pattern);
    }

    /// The variant for a count. Each one begins on its own line, and the default has a star.
    fn variant<'a>(&self, variants: &'a str, count: Option<u64>) -> &'a str {
        let (mut default, mut rest) = ("", variants.trim_start());
        while let Some((star, one)) = rest.split_once('[') {
            let (key, after) = one.split_once(']').unwrap_or_default();
            let text;
            (text, rest) = after.split_at(end_of_variant(after));
            let fits = |count| key == category(self.lang, count) || key == count.to_string();
            if count.is_some_and(fits) {
                return text.trim();
            }
            if star.contains('*') {
                default = text.trim();
            }
        }
        default
    }
}

/// Where the brace closes that was opened before `text`.
fn closing(text: &str) -> usize {
    let mut depth = 1;
    let mut signs = text.bytes();
    let end = signs.position(|sign| {
        depth += i32::from(sign == b'{') - i32::from(sign == b'}');
        depth == 0
    });
    end.expect("a test reads all our files")
}

/// Where the next variant begins, outside of nested choices.
fn end_of_variant(text: &str) -> usize {
    let (mut depth, mut at) = (0, 0);
    for line in text.split_inclusive('\n') {
        if depth == 0 && at > 0 && line.trim_start().starts_with(['[', '*']) {
            break;
        }
        depth += line.matches('{').count();
        depth -= line.matches('}').count();
        at += line.len();
    }
    at
}

/// The plural category of a whole number, as Unicode defines it.
const fn category(lang: Lang, count: u64) -> &'static str {
    match (lang, count) {
        (Lang::En, 1) => "one",
        _ => "other",
    }
}

#[cfg(test)]
mod tests {
    use fluent_syntax::{
        ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey},
        parser,
    };

    use super::*;

    const TEXT: &str = "\
plain = Nothing to fill in
named = { $store } leads, { $count ->
    [0] nobody follows
    [one] one store follows { $store }
   *[other] { $count } stores follow
}.
    .help = Help
";

    fn number(value: u64) -> Value {
        Value::Number(value, value.to_string())
    }

    #[test]
    fn values_and_plural_forms_are_filled_in() {
        let catalog = Catalog::read(Lang::En, TEXT);
        let say = |count| {
            let values = [
                ("store", Value::Text("S1".to_owned())),
                ("count", number(count)),
            ];
            catalog.text("named", &values).expect("there is a text")
        };
        assert_eq!(say(0), "S1 leads, nobody follows.");
        assert_eq!(say(1), "S1 leads, one store follows S1.");
        assert_eq!(say(12), "S1 leads, 12 stores follow.");
        assert_eq!(catalog.attribute("named", "help").as_deref(), Some("Help"));
        assert_eq!(catalog.text("missing", &[]), None);
    }

    #[test]
    fn chinese_has_one_plural_form() {
        let catalog = Catalog::read(Lang::Zh, TEXT);
        let one = catalog.text("named", &[("count", number(1))]);
        assert_eq!(one.as_deref(), Some(" leads, 1 stores follow."));
    }

    /// The text as Fluent's own parser understands it.
    fn filled(lang: Lang, pattern: &Pattern<&str>, count: u64) -> String {
        let mut text = String::new();
        for element in &pattern.elements {
            let expression = match element {
                PatternElement::TextElement { value } => {
                    text.push_str(value);
                    continue;
                }
                PatternElement::Placeable { expression } => expression,
            };
            let variable = match expression {
                Expression::Inline(variable) => {
                    text.push_str(&count.to_string());
                    variable
                }
                Expression::Select { selector, variants } => {
                    let fits = |key: &VariantKey<&str>| match key {
                        VariantKey::NumberLiteral { value } => *value == count.to_string(),
                        VariantKey::Identifier { name } => *name == category(lang, count),
                    };
                    let chosen = variants.iter().find(|variant| fits(&variant.key));
                    let default = || variants.iter().find(|variant| variant.default);
                    let chosen = chosen.or_else(default).expect("a default");
                    text.push_str(&filled(lang, &chosen.value, count));
                    selector
                }
            };
            let is_variable = matches!(variable, InlineExpression::VariableReference { .. });
            assert!(
                is_variable,
                "our files use variables and choices only: {expression:?}"
            );
        }
        text
    }

    /// The names of all variables in a text.
    fn variables(text: &str) -> Vec<&str> {
        let named = text.split('$').skip(1);
        named
            .filter_map(|rest| rest.split([' ', '}']).next())
            .collect()
    }

    #[test]
    fn every_text_is_read_as_fluent_reads_it() {
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../www/locales");
        for entry in std::fs::read_dir(directory).expect("the directory exists") {
            let path = entry.expect("a readable entry").path();
            let tag = path
                .to_str()
                .and_then(|path| path.rsplit(['.', '/']).nth(1));
            let lang = tag.and_then(Lang::tagged).expect("a language tag");
            let file = &*std::fs::read_to_string(&path).expect("a readable file");
            let catalog = Catalog::read(lang, file);
            let messages = parser::parse_runtime(file).expect("it is well-formed").body;
            for message in messages {
                let Entry::Message(message) = message else {
                    continue;
                };
                let (key, value) = (message.id.name, message.value.expect("it has a text"));
                for count in [0, 1, 2, 5] {
                    let names = variables(file);
                    let values = names.into_iter().map(|name| (name, number(count)));
                    let text = catalog.text(key, &values.collect::<Vec<_>>());
                    assert_eq!(text, Some(filled(lang, &value, count)), "{key}");
                }
                for one in message.attributes {
                    let text = Some(filled(lang, &one.value, 0));
                    assert_eq!(catalog.attribute(key, one.id.name), text, "{key}");
                }
            }
        }
    }
}
