//! Formats messages in one language, with Project Fluent.

use std::{borrow::Cow, sync::Arc};

use fluent_bundle::{
    FluentArgs, FluentError, FluentResource, FluentValue,
    concurrent::FluentBundle,
    resolver::{ResolverError, errors::ReferenceKind},
    types::{FluentNumber, FluentNumberOptions},
};
use fluent_syntax::ast::Entry;

use crate::{Arg, Lang, Message};

/// Fluent stores numbers as `f64`, which represents integers exactly up to this value.
const MAX_EXACT_NUMBER: u64 = 1 << 53;

/// The loaded Fluent files of one language.
pub struct Locale {
    /// The language of the files.
    pub lang: Lang,
    resources: Vec<Arc<FluentResource>>,
    bundle: FluentBundle<Arc<FluentResource>>,
}

/// Variable names and their values.
type Args = [(Cow<'static, str>, Arg)];

impl Locale {
    /// Parses `text`, the content of a locale file. Malformed messages are skipped.
    #[must_use]
    pub fn parse(lang: Lang, text: &str) -> Self {
        Self::from_resources(lang, vec![parse_resource(text)])
    }

    /// Returns a copy with the content of another locale file in the same language added.
    #[must_use]
    pub fn with_source(&self, text: &str) -> Self {
        let mut resources = self.resources.clone();
        resources.push(parse_resource(text));
        Self::from_resources(self.lang, resources)
    }

    fn from_resources(lang: Lang, resources: Vec<Arc<FluentResource>>) -> Self {
        let language_id = lang.tag().parse().expect("every language has a valid tag");
        let mut bundle = FluentBundle::new_concurrent(vec![language_id]);
        // Fluent would isolate every variable, and the marks would end up in copied text.
        bundle.set_use_isolating(false);
        bundle.set_formatter(Some(|value, _| format_grouped_number(value)));
        for resource in &resources {
            bundle.add_resource_overriding(Arc::clone(resource));
        }
        Self { lang, resources, bundle }
    }

    /// The keys of all messages, in the order of their definitions.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.resources.iter().flat_map(|resource| resource.entries()).filter_map(
            |entry| match entry {
                Entry::Message(message) => Some(message.id.name),
                _ => None,
            },
        )
    }

    /// Formats a key that has no variables, or a message.
    #[must_use]
    pub fn t(&self, message: impl Into<Message>) -> String {
        self.translate(&message.into())
    }

    /// Formats the message with a key that is derived from a name. See [`Message::computed`].
    #[must_use]
    pub fn lookup(&self, key: &str) -> String {
        self.format_message(key, &[])
    }

    /// Formats a borrowed message.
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

    /// Whether a loaded file defines `key`.
    #[must_use]
    pub fn has_message(&self, key: &str) -> bool {
        self.bundle.has_message(key)
    }

    /// The attribute `name` of the message `key`, or `None` if it has none.
    #[must_use]
    pub fn attribute(&self, key: &str, name: &str) -> Option<String> {
        let pattern = self.bundle.get_message(key)?.get_attribute(name)?.value();
        Some(self.bundle.format_pattern(pattern, None, &mut Vec::new()).into_owned())
    }

    fn format_message(&self, key: &str, args: &Args) -> String {
        let Some(pattern) = self.bundle.get_message(key).and_then(|message| message.value()) else {
            // A missing key is a bug, so make it visible.
            return key.to_owned();
        };
        let mut values = FluentArgs::new();
        // In reverse, so that the first value of a repeated variable wins.
        for (name, arg) in args.iter().rev() {
            values.set(name.as_ref(), self.to_fluent_value(arg));
        }
        let mut errors = Vec::new();
        let text = self.bundle.format_pattern(pattern, Some(&values), &mut errors).into_owned();
        if errors.is_empty() {
            return text;
        }
        // Leave a variable without a value blank. Fluent would show `{$name}` to the user.
        for name in errors.into_iter().filter_map(missing_variable) {
            values.set(name, "");
        }
        self.bundle.format_pattern(pattern, Some(&values), &mut Vec::new()).into_owned()
    }

    fn to_fluent_value(&self, arg: &Arg) -> FluentValue<'static> {
        match *arg {
            Arg::Count(count) if count <= MAX_EXACT_NUMBER => count.into(),
            // A number matches a variant such as `[0]` only if it has the default options.
            Arg::Number(number) if number < 1_000 => number.into(),
            Arg::Number(number) if number <= MAX_EXACT_NUMBER => {
                let options = FluentNumberOptions { use_grouping: false, ..Default::default() };
                FluentNumber::new(number as f64, options).into()
            }
            _ => crate::bidi::isolate(self.format_arg(arg)).into(),
        }
    }
}

fn parse_resource(text: &str) -> Arc<FluentResource> {
    match FluentResource::try_new(text.to_owned()) {
        Ok(resource) | Err((resource, _)) => Arc::new(resource),
    }
}

/// Formats a number that needs thousands separators, which `fluent-bundle` does not implement.
fn format_grouped_number(value: &FluentValue<'_>) -> Option<String> {
    match value {
        FluentValue::Number(number) if number.options.use_grouping => {
            Some(group_digits(number.value as u64))
        }
        _ => None,
    }
}

fn missing_variable(error: FluentError) -> Option<String> {
    match error {
        FluentError::ResolverError(ResolverError::Reference(ReferenceKind::Variable { id })) => {
            Some(id)
        }
        _ => None,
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

    fn sample(key: &str) -> Message {
        Message::computed(key.to_owned())
    }

    #[test]
    fn formats_variables_and_plurals() {
        let locale = Locale::parse(Lang::En, SAMPLE_LOCALE);
        let format =
            |count| locale.t(sample("named").with("store", "S1").with("count", Arg::Number(count)));
        assert_eq!(format(0), "S1 leads, nobody follows.");
        assert_eq!(format(1), "S1 leads, one store follows S1.");
        assert_eq!(format(12), "S1 leads, 12 stores follow.");
        assert_eq!(locale.attribute("named", "help").as_deref(), Some("Help"));
        assert!(!locale.has_message("missing"));
    }

    #[test]
    fn chinese_has_one_plural_form() {
        let locale = Locale::parse(Lang::Zh, SAMPLE_LOCALE);
        let text = locale.t(sample("named").with("count", Arg::Number(1)));
        assert_eq!(text, " leads, 1 stores follow.");
    }

    #[test]
    fn only_counts_have_thousands_separators() {
        let locale = Locale::parse(Lang::En, "value = ({ $value })");
        let format = |value| locale.t(sample("value").with("value", value));
        assert_eq!(format(Arg::Count(12_345)), "(12\u{2009}345)");
        assert_eq!(format(Arg::Number(12_345)), "(12345)");
        assert_eq!(format(Arg::Number(u64::MAX)), "(18446744073709551615)");
    }

    #[test]
    fn added_source_overrides_earlier_messages() {
        let locale = Locale::parse(Lang::En, "a = One\nb = Two").with_source("b = Three");
        assert_eq!(locale.lookup("a"), "One");
        assert_eq!(locale.lookup("b"), "Three");
    }

    #[test]
    fn all_locale_files_are_valid_fluent() {
        for path in glob::glob("../../www/locales/[!.]*.ftl").expect("a valid pattern").flatten() {
            let text = std::fs::read_to_string(&path).expect("a readable file");
            let resource = FluentResource::try_new(text)
                .unwrap_or_else(|(_, errors)| panic!("{}: {errors:?}", path.display()));
            // This fails if a key is defined twice.
            let added = fluent_bundle::FluentBundle::default().add_resource(resource);
            assert_eq!(added, Ok(()), "{}", path.display());
        }
    }
}
