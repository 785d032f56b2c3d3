//! Keys of Fluent messages, checked at compile time.

use std::fmt;

/// The key of a message that exists. Create it with [`key!`](crate::key!).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(&'static str);

impl Key {
    #[doc(hidden)]
    #[must_use]
    pub const fn unchecked(name: &'static str) -> Self {
        Self(name)
    }

    /// The key as it is written in the Fluent files.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        self.0
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

impl PartialEq<&str> for Key {
    fn eq(&self, name: &&str) -> bool {
        self.0 == *name
    }
}

/// Returns a [`Key`]. It fails to compile unless an English Fluent file defines the key.
#[macro_export]
macro_rules! key {
    ($key:literal) => {{
        $crate::check!($key);
        $crate::Key::unchecked($key)
    }};
}

/// Returns a [`Message`](crate::Message): `message!("key", term, to = name)` sets `$term` and
/// `$to`. It fails to compile unless the English text has these variables.
///
/// The first argument can also be a [`Key`], or a message that lacks some of its values. The
/// variables must then exist in some text.
#[macro_export]
macro_rules! message {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($key:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        $crate::check!($key $(, $name)*);
        $crate::Message::new($crate::Key::unchecked($key))
            $(.with(stringify!($name), $crate::message!(@value $name $($value)?)))*
    }};
    ($message:expr $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        $crate::check!(_ $(, $name)*);
        $crate::Message::from($message)
            $(.with(stringify!($name), $crate::message!(@value $name $($value)?)))*
    }};
}
