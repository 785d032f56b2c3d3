//! Reads JSON objects where they stand in a line, without a copy.
//!
//! This only finds the fields of an object. Their values are parsed on request. Two lines that were
//! written into each other are no object.

/// What a field holds, as it is written.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Value<'a>(&'a [u8]);

/// Gives every field of the object at the start of `text` to `each`, and returns the length of the
/// object. If it is no whole object, the fields that were given mean nothing.
pub(crate) fn object<'a>(
    text: &'a [u8],
    mut each: impl FnMut(&'a [u8], Value<'a>),
) -> Option<usize> {
    let mut at = skip_spaces(text, sign(text, 0, b'{')?);
    if text.get(at) == Some(&b'}') {
        return Some(at + 1);
    }
    loop {
        let key_end = string_end(text, at)?;
        let key = &text[at + 1..key_end - 1];
        let from = skip_spaces(text, sign(text, key_end, b':')?);
        let to = value_end(text, from)?;
        each(key, Value(&text[from..to]));
        at = skip_spaces(text, to);
        match text.get(at)? {
            b',' => at = skip_spaces(text, at + 1),
            b'}' => return Some(at + 1),
            _ => return None,
        }
    }
}

/// The place after `wanted`, which may have spaces before it.
fn sign(text: &[u8], from: usize, wanted: u8) -> Option<usize> {
    let at = skip_spaces(text, from);
    (text.get(at) == Some(&wanted)).then_some(at + 1)
}

fn skip_spaces(text: &[u8], mut at: usize) -> usize {
    while text.get(at) == Some(&b' ') {
        at += 1;
    }
    at
}

/// The end of the string that begins at `from`.
fn string_end(text: &[u8], from: usize) -> Option<usize> {
    if text.get(from) != Some(&b'"') {
        return None;
    }
    let mut at = from + 1;
    loop {
        match text.get(at)? {
            b'"' => return Some(at + 1),
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
}

/// The end of the value that begins at `from`. Of lists and objects only the brackets are counted.
fn value_end(text: &[u8], from: usize) -> Option<usize> {
    let (mut at, mut depth) = (from, 0_u32);
    loop {
        match text.get(at)? {
            b'"' => at = string_end(text, at)?,
            b'[' | b'{' => {
                depth += 1;
                at += 1;
            }
            b']' | b'}' => {
                depth = depth.checked_sub(1)?;
                at += 1;
            }
            _ if depth > 0 => at += run(&text[at..], &INSIDE)?,
            _ => at += run(&text[at..], &PLAIN)?,
        }
        if depth == 0 {
            return Some(at);
        }
    }
}

/// For each byte, whether it is in a set.
type ByteSet = [bool; 256];

/// Numbers, `true`, `false` and `null` consist of these.
static PLAIN: ByteSet = alphanumeric_or(b"-+.");
/// These stand between the strings and brackets of a list or an object.
static INSIDE: ByteSet = alphanumeric_or(b"-+.,: ");

const fn alphanumeric_or(mut others: &[u8]) -> ByteSet {
    let mut set = [false; 256];
    let mut byte = 0;
    while byte < set.len() {
        set[byte] = (byte as u8).is_ascii_alphanumeric();
        byte += 1;
    }
    while let [other, rest @ ..] = others {
        set[*other as usize] = true;
        others = rest;
    }
    set
}

/// How many bytes of a set the text begins with; absent if none.
fn run(text: &[u8], set: &ByteSet) -> Option<usize> {
    let other = text.iter().position(|byte| !set[usize::from(*byte)]);
    Some(other.unwrap_or(text.len())).filter(|length| *length > 0)
}

impl<'a> Value<'a> {
    /// A whole number from 0.
    pub(crate) fn number(self) -> Option<u64> {
        number(self.0)
    }

    /// A whole number.
    pub(crate) fn signed(self) -> Option<i64> {
        match self.0 {
            [b'-', digits @ ..] => 0_i64.checked_sub_unsigned(number(digits)?),
            digits => number(digits)?.try_into().ok(),
        }
    }

    /// `true` or `false`.
    pub(crate) fn flag(self) -> Option<bool> {
        match self.0 {
            b"true" => Some(true),
            b"false" => Some(false),
            _ => None,
        }
    }

    /// A string without its quotes, or a number or `null` as it is written. So 1 and "1" are equal.
    pub(crate) fn name(self) -> Option<&'a [u8]> {
        match self.0 {
            [b'"', inner @ .., b'"'] => Some(inner),
            [b'[' | b'{', ..] => None,
            plain => Some(plain),
        }
    }

    /// An object, to be read with [`object`].
    pub(crate) const fn text(self) -> &'a [u8] {
        self.0
    }

    /// A pair of numbers.
    pub(crate) fn pair(self) -> Option<(u64, u64)> {
        let inner = self.0.strip_prefix(b"[")?.strip_suffix(b"]")?;
        let comma = inner.iter().position(|byte| *byte == b',')?;
        let first = number(inner[..comma].trim_ascii())?;
        Some((first, number(inner[comma + 1..].trim_ascii())?))
    }

    /// A list of pairs of numbers goes into `pairs`. Absent if it is anything else.
    pub(crate) fn pairs(self, pairs: &mut Vec<(u64, u64)>) -> Option<()> {
        pairs.clear();
        let text = self.0;
        let mut at = sign(text, 0, b'[')?;
        while sign(text, at, b']') != Some(text.len()) {
            if !pairs.is_empty() {
                at = sign(text, at, b',')?;
            }
            let (first, comma) = number_at(text, sign(text, at, b'[')?)?;
            let (second, end) = number_at(text, sign(text, comma, b',')?)?;
            pairs.push((first, second));
            at = sign(text, end, b']')?;
        }
        Some(())
    }
}

/// The whole number at `from`, which may have spaces before it, and the place after it.
fn number_at(text: &[u8], from: usize) -> Option<(u64, usize)> {
    let begin = skip_spaces(text, from);
    let (mut number, mut at) = (0_u64, begin);
    while let Some(digit @ b'0'..=b'9') = text.get(at) {
        number = number
            .checked_mul(10)?
            .checked_add(u64::from(digit - b'0'))?;
        at += 1;
    }
    (at > begin).then_some((number, at))
}

/// A whole number from 0, of nothing but digits.
pub(crate) fn number(text: &[u8]) -> Option<u64> {
    let (number, end) = number_at(text, 0)?;
    (end == text.len() && text[0] != b' ').then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<(usize, String)> {
        let mut found = String::new();
        let length = object(text.as_bytes(), |key, value| {
            found += &String::from_utf8_lossy(key);
            found += "=";
            found += &String::from_utf8_lossy(value.text());
            found += ";";
        })?;
        Some((length, found))
    }

    #[test]
    fn fields_are_found_and_the_rest_of_the_line_is_left() {
        let text = r#"{"id":0, "a" : [[1,2],[3,{"x":"}"}]],"s":"q\"}","t":true} and more"#;
        let (length, found) = read(text).expect("an object");
        assert_eq!(&text[length..], " and more");
        assert_eq!(found, r#"id=0;a=[[1,2],[3,{"x":"}"}]];s="q\"}";t=true;"#);
        assert_eq!(read("{}"), Some((2, String::new())));
    }

    #[test]
    fn lines_that_were_written_into_each_other_are_no_object() {
        for text in [
            r#"{"id":0,"te{"id":1,"term":2}"#,
            r#"{"id":0,"term":1{"id":1}"#,
            r#"{"id":0,"term":"#,
            r#"{"id":0,"log":[[0,0],[1"#,
            r#"{"id"0}"#,
            "{",
            "",
        ] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn pairs_and_numbers_are_strict() {
        let pairs = |text: &str| {
            let mut pairs = vec![(9, 9)];
            Value(text.as_bytes()).pairs(&mut pairs).map(|()| pairs)
        };
        assert_eq!(
            pairs("[[0,0],[1, 2] , [30,4]]"),
            Some(vec![(0, 0), (1, 2), (30, 4)])
        );
        assert_eq!(pairs("[]"), Some(vec![]));
        for wrong in [
            "[[0,0],[1]]",
            "[[0,0][1,2]]",
            "[0,1]",
            "7",
            "[[0,-1]]",
            "[[1,2,3]]",
        ] {
            assert_eq!(pairs(wrong), None, "{wrong}");
        }
        assert_eq!(number(b"18446744073709551615"), Some(u64::MAX));
        assert_eq!(number(b"18446744073709551616"), None);
        assert_eq!(number(b"-1"), None);
    }
}
