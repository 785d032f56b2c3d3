//! Formats messages in one language, with a minimal parser for Project Fluent locale files.
//!
//! Our files use only variables and numeric selectors, so messages are parsed lazily here.
//! `fluent-bundle` would make up a tenth of the WebAssembly binary, and even `fluent-syntax` slows
//! startup. A test checks every message against `fluent-syntax`.

use std::borrow::Cow;

use crate::{Arg, Lang, Message};

/// The loaded Fluent files of one language.
pub struct Locale {
    /// The language of the files.
    pub lang: Lang,
    file: String,
    /// Byte offset of each message, sorted by key.
    offsets: Vec<usize>,
}

/// Variable names and their values.
type Args = [(Cow<'static, str>, Arg)];

/// The key of the message at the start of `text`.
fn leading_key(text: &str) -> &str {
    text.split(' ').next().unwrap_or_default()
}

impl Locale {
    /// Indexes the messages in `text`, the content of a locale file.
    #[must_use]
    pub fn parse(lang: Lang, text: &str) -> Self {
        let (mut offsets, mut at) = (Vec::new(), 0);
        for line in text.split_inclusive('\n') {
            if line.starts_with(|ch: char| ch.is_ascii_lowercase()) {
                let is_before = |other: &usize| leading_key(&text[*other..]) < leading_key(line);
                offsets.insert(offsets.partition_point(is_before), at);
            }
            at += line.len();
        }
        Self { lang, file: text.to_owned(), offsets }
    }

    /// Returns a copy with the content of another locale file in the same language added.
    #[must_use]
    pub fn with_source(&self, text: &str) -> Self {
        Self::parse(self.lang, &format!("{}{text}", self.file))
    }

    /// Formats the message `key`, which has no variables.
    #[must_use]
    pub fn t(&self, key: &str) -> String {
        self.format_message(key, &[])
    }

    /// Formats the message `key` with `args`.
    #[must_use]
    pub fn tr<const N: usize>(&self, key: &str, args: [(&'static str, Arg); N]) -> String {
        let args = args.map(|(name, arg)| (name.into(), arg));
        self.format_message(key, &args)
    }

    /// Formats a message.
    #[must_use]
    pub fn translate(&self, message: &Message) -> String {
        self.format_message(&message.key, &message.args)
    }

    /// Formats a single argument, outside of any message.
    #[must_use]
    pub fn format_arg(&self, arg: &Arg) -> String {
        match arg {
            Arg::Text(text) => text.clone(),
            Arg::Count(count) => group_digits(*count),
            Arg::Number(number) => number.to_string(),
            Arg::Message(message) => self.translate(message),
        }
    }

    /// Returns the unparsed source of the message `name`: its value, followed by its attributes.
    fn message_source(&self, name: &str) -> Option<&str> {
        // The space after a key sorts before any character of a key, so it need not be found.
        let is_before = |offset: &usize| &self.file.as_bytes()[*offset..] < name.as_bytes();
        let offset = *self.offsets.get(self.offsets.partition_point(is_before))?;
        let text = &self.file[offset..];
        let value = text.strip_prefix(name)?.strip_prefix(" =")?;
        let is_next =
            |line: &str| line.starts_with(|ch: char| ch == '#' || ch.is_ascii_lowercase());
        let mut lines = value.split_inclusive('\n');
        let first = lines.next()?.len();
        let rest = lines.take_while(|line| !is_next(line));
        Some(&value[..first + rest.map(str::len).sum::<usize>()])
    }

    /// Whether a loaded file defines `key`.
    #[must_use]
    pub fn has_message(&self, key: &str) -> bool {
        self.message_source(key).is_some()
    }

    fn format_message(&self, key: &str, args: &Args) -> String {
        let mut text = String::new();
        match self.message_source(key) {
            Some(source) => {
                let pattern = source.split("\n    .").next().unwrap_or_default();
                self.write_pattern(&mut text, pattern.trim(), args);
            }
            // In the browser, the locale file may still be loading, so show nothing. In native
            // builds a missing key is a bug, so show the key itself.
            None if cfg!(target_arch = "wasm32") => {}
            None => text.push_str(key),
        }
        text
    }

    /// The attribute `name` of the message `key`, or `None` if it has none.
    #[must_use]
    pub fn attribute(&self, key: &str, name: &str) -> Option<String> {
        let mut attributes = self.message_source(key)?.split("\n    .").skip(1);
        let pattern =
            attributes.find_map(|attribute| attribute.strip_prefix(name)?.strip_prefix(" ="))?;
        Some(pattern.trim().to_owned())
    }

    /// Formats a Fluent pattern with `args` and appends it to `out`. Supports plain text,
    /// variables (`{ $name }`) and selectors (`{ $count -> [one] text *[other] text }`).
    fn write_pattern(&self, out: &mut String, mut pattern: &str, args: &Args) {
        while let Some((text, rest)) = pattern.split_once('{') {
            out.push_str(text);
            let inside;
            (inside, pattern) = rest.split_at(find_closing_brace(rest));
            pattern = &pattern[1..];
            let (name, variants) = inside.split_once("->").unwrap_or((inside, ""));
            let name = name.trim().trim_start_matches('$');
            let arg = args.iter().find(|(known, _)| *known == name);
            match arg.map(|(_, arg)| arg) {
                Some(arg) if variants.is_empty() => out.push_str(&self.format_arg(arg)),
                Some(Arg::Count(count) | Arg::Number(count)) => {
                    self.write_pattern(out, self.select_variant(variants, Some(*count)), args);
                }
                _ => self.write_pattern(out, self.select_variant(variants, None), args),
            }
        }
        out.push_str(pattern);
    }

    /// Selects the variant for `count`. Each variant starts on its own line, and `*` marks the
    /// default.
    fn select_variant<'a>(&self, variants: &'a str, count: Option<u64>) -> &'a str {
        let (mut default, mut rest) = ("", variants.trim_start());
        while let Some((star, tail)) = rest.split_once('[') {
            let (key, after) = tail.split_once(']').unwrap_or_default();
            let text;
            (text, rest) = after.split_at(find_variant_end(after));
            let is_match =
                |count| key == plural_category(self.lang, count) || key == count.to_string();
            if count.is_some_and(is_match) {
                return text.trim();
            }
            if star.contains('*') {
                default = text.trim();
            }
        }
        default
    }
}

/// Returns the offset of the matching `}` in `text`, which starts just after a `{`.
fn find_closing_brace(text: &str) -> usize {
    let mut depth = 1;
    let mut bytes = text.bytes();
    let end = bytes.position(|byte| {
        depth += i32::from(byte == b'{') - i32::from(byte == b'}');
        depth == 0
    });
    end.expect("unclosed brace")
}

/// The offset of the next variant, skipping nested selectors.
fn find_variant_end(text: &str) -> usize {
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
const fn plural_category(lang: Lang, count: u64) -> &'static str {
    match (lang, count) {
        (Lang::En, 1) => "one",
        _ => "other",
    }
}

/// Formats a number with a thin space between thousands.
#[must_use]
pub fn group_digits(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push('\u{2009}');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests {
    use fluent_syntax::{
        ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey},
        parser,
    };

    use super::*;

    const SAMPLE_LOCALE: &str = "\
plain = Nothing to fill in
named = { $store } leads, { $count ->
    [0] nobody follows
    [one] one store follows { $store }
   *[other] { $count } stores follow
}.
    .help = Help
";

    #[test]
    fn formats_variables_and_plurals() {
        let locale = Locale::parse(Lang::En, SAMPLE_LOCALE);
        let format = |count| {
            let args = [("store", "S1".into()), ("count", Arg::Number(count))];
            locale.tr("named", args)
        };
        assert_eq!(format(0), "S1 leads, nobody follows.");
        assert_eq!(format(1), "S1 leads, one store follows S1.");
        assert_eq!(format(12), "S1 leads, 12 stores follow.");
        assert_eq!(locale.attribute("named", "help").as_deref(), Some("Help"));
        assert!(!locale.has_message("missing"));
    }

    #[test]
    fn chinese_has_one_plural_form() {
        let locale = Locale::parse(Lang::Zh, SAMPLE_LOCALE);
        let text = locale.tr("named", [("count", Arg::Number(1))]);
        assert_eq!(text, " leads, 1 stores follow.");
    }

    /// Formats a pattern parsed by `fluent-syntax`, with every variable set to `count`. The result
    /// is the expected output of our own parser.
    fn format_expected_text(lang: Lang, pattern: &Pattern<&str>, count: u64) -> String {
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
                    let is_match = |key: &VariantKey<&str>| match key {
                        VariantKey::NumberLiteral { value } => *value == count.to_string(),
                        VariantKey::Identifier { name } => *name == plural_category(lang, count),
                    };
                    let chosen = variants.iter().find(|variant| is_match(&variant.key));
                    let default = || variants.iter().find(|variant| variant.default);
                    let chosen = chosen.or_else(default).expect("a default");
                    text.push_str(&format_expected_text(lang, &chosen.value, count));
                    selector
                }
            };
            let is_variable = matches!(variable, InlineExpression::VariableReference { .. });
            assert!(is_variable, "only variables and selectors are supported: {expression:?}");
        }
        text
    }

    /// The names of all variables in a text.
    fn variable_names(text: &str) -> Vec<&str> {
        let named = text.split('$').skip(1);
        named.filter_map(|rest| rest.split([' ', '}']).next()).collect()
    }

    #[test]
    fn all_messages_match_fluent_parser() {
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../www/locales");
        for entry in std::fs::read_dir(directory).expect("the directory exists") {
            let path = entry.expect("a readable entry").path();
            let tag = path.to_str().and_then(|path| path.rsplit(['.', '/']).nth(1));
            let lang = tag.and_then(Lang::from_tag).expect("a language tag");
            let file = &*std::fs::read_to_string(&path).expect("a readable file");
            let locale = Locale::parse(lang, file);
            let messages = parser::parse_runtime(file).expect("valid Fluent syntax").body;
            for message in messages {
                let Entry::Message(message) = message else {
                    continue;
                };
                let (key, value) = (message.id.name, message.value.expect("message has a value"));
                for count in [0, 1, 2, 5] {
                    let names = variable_names(file);
                    let arg = |name: &str| (Cow::Owned(name.to_owned()), Arg::Number(count));
                    let args: Vec<_> = names.into_iter().map(arg).collect();
                    let text = locale.format_message(key, &args);
                    assert_eq!(text, format_expected_text(lang, &value, count), "{key}");
                }
                for attribute in message.attributes {
                    let text = Some(format_expected_text(lang, &attribute.value, 0));
                    assert_eq!(locale.attribute(key, attribute.id.name), text, "{key}");
                }
            }
        }
    }
}
