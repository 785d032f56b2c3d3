//! The sense of a text: its words as meanings, with what is denied. "Node 2 never gets a vote" is
//! `peer !vote`, and so is "nobody votes for my server".

use std::collections::BTreeMap;

/// See the comment in the file.
const MEANINGS: &str = include_str!("../data/words.txt");
/// At most this many characters of Chinese are one word.
const SIGNS_MAX: usize = 6;
/// A negation reaches over at most this many words without meaning.
const REACH: usize = 4;
/// At most this many words of a text are read.
const WORDS_MAX: usize = 400;

/// Turns words into meanings.
#[derive(Debug)]
pub(crate) struct Words {
    /// The meaning of each word; empty for words without meaning.
    meanings: BTreeMap<String, String>,
}

/// A piece of a text.
#[derive(Debug, PartialEq, Eq)]
enum Token {
    /// A word in ASCII letters. A mark separates the parts of `pendingConfIndex`.
    Word(String),
    /// Letters without spaces between words, as in Chinese.
    Signs(Vec<char>),
    /// A comma or the like: a negation does not reach over it.
    Pause,
    /// The end of a sentence.
    End,
}

/// Between the parts of a name in camel case.
const HUMP: char = '\u{1}';

impl Default for Words {
    fn default() -> Self {
        let mut meanings = BTreeMap::new();
        for line in MEANINGS.lines().filter(|line| !line.starts_with('#')) {
            let first = line.split(' ').next().unwrap_or_default();
            let meaning = match first {
                "-" => String::new(),
                _ => key(first),
            };
            for word in line.split(' ') {
                meanings.insert(key(word), meaning.clone());
            }
        }
        Self { meanings }
    }
}

/// The form in which a word of the list is looked up: `times_out` has two stems.
fn key(word: &str) -> String {
    let stems: Vec<String> = word.split('_').map(stem).collect();
    stems.join("_")
}

fn tokens(text: &str) -> Vec<Token> {
    let mut tokens = Vec::new();
    let (mut ascii, mut signs) = (String::new(), Vec::new());
    let mut chars = text.chars().chain(['\n']).peekable();
    while let Some(char) = chars.next().filter(|_| tokens.len() < WORDS_MAX) {
        if char.is_ascii_alphanumeric() {
            let is_hump = char.is_ascii_uppercase()
                && ascii.ends_with(|last: char| last.is_ascii_lowercase());
            ascii.extend(is_hump.then_some(HUMP));
            ascii.push(char);
        } else if !ascii.is_empty() && !matches!(char, '\'' | '’') {
            tokens.push(Token::Word(std::mem::take(&mut ascii)));
        }
        if char.is_alphanumeric() && !char.is_ascii() {
            signs.push(char);
        } else if !signs.is_empty() {
            tokens.push(Token::Signs(std::mem::take(&mut signs)));
        }
        // The dots in `rf.log` and `x != nil` end nothing.
        let is_last = chars.peek().is_none_or(|next| next.is_whitespace());
        match char {
            // Go's operator of a channel.
            '<' if chars.peek() == Some(&'-') => tokens.push(Token::Word("channel".to_owned())),
            '\n' | '。' | '？' | '！' | '；' => tokens.push(Token::End),
            '.' | '?' | '!' | ';' if is_last => tokens.push(Token::End),
            ',' | ':' | '(' | ')' | '，' | '：' | '、' => tokens.push(Token::Pause),
            _ => {}
        }
    }
    tokens
}

impl Words {
    /// The meanings in each sentence of a text.
    pub(crate) fn sentences(&self, text: &str) -> Vec<Vec<String>> {
        let mut sentences = vec![Vec::new()];
        // How many more words without meaning the last negation reaches over.
        let mut reach = 0;
        let mut tokens = tokens(text).into_iter().peekable();
        while let Some(token) = tokens.next() {
            let mut meant = Vec::new();
            match token {
                Token::Word(word) => {
                    let pair = tokens.peek().and_then(|next| self.pair(&word, next));
                    if pair.is_some() {
                        tokens.next();
                    }
                    meant = pair.map_or_else(|| self.word(&word), |pair| vec![pair]);
                }
                Token::Signs(signs) => meant = self.signs(&signs),
                Token::Pause => reach = 0,
                Token::End => {
                    reach = 0;
                    sentences.push(Vec::new());
                }
            }
            for meaning in meant {
                // "It does not come" says that something is missing.
                let meaning = match meaning.as_str() {
                    "~" if reach > 0 => "!arriv".to_owned(),
                    "~" => String::new(),
                    _ => meaning,
                };
                if meaning == "!" {
                    reach = REACH;
                } else if meaning.is_empty() {
                    reach = reach.saturating_sub(1);
                } else {
                    let is_denied =
                        std::mem::take(&mut reach) > 0 && !meaning.starts_with("!arriv");
                    let word = if is_denied {
                        opposite(&meaning)
                    } else {
                        meaning
                    };
                    let word = self.meanings.get(&word).cloned().unwrap_or(word);
                    sentences
                        .last_mut()
                        .into_iter()
                        .for_each(|last| last.push(word.clone()));
                }
            }
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences
    }

    /// The meanings in a text, in their order.
    pub(crate) fn all(&self, text: &str) -> Vec<String> {
        self.sentences(text).into_iter().flatten().collect()
    }

    /// The meaning of two words together, as in "times out".
    fn pair(&self, word: &str, next: &Token) -> Option<String> {
        let Token::Word(next) = next else {
            return None;
        };
        let pair = format!("{}_{}", stem(&plain(word)), stem(&plain(next)));
        self.meanings.get(&pair).cloned()
    }

    /// The meaning of a name, or else of its parts.
    fn word(&self, word: &str) -> Vec<String> {
        let whole = plain(word);
        let is_number = whole.bytes().all(|byte| byte.is_ascii_digit());
        // The name of a test says what the test does, not what happens.
        if whole.len() < 2 || is_number || is_test(&whole) {
            return Vec::new();
        }
        let stemmed = stem(&whole);
        if let Some(meaning) = self.meanings.get(&stemmed) {
            return vec![meaning.clone()];
        }
        let parts = word.split(HUMP).filter(|part| part.len() < whole.len());
        let parts = parts.map(|part| stem(&part.to_ascii_lowercase()));
        let parts = parts.map(|part| self.meanings.get(&part).cloned().unwrap_or(part));
        parts.chain([stemmed]).collect()
    }

    /// Chinese has no spaces. The longest known word comes first; of what remains, each pair of
    /// characters counts as a word.
    fn signs(&self, signs: &[char]) -> Vec<String> {
        let mut words = Vec::new();
        let (mut at, mut unknown) = (0, 0);
        while at < signs.len() {
            let longest = SIGNS_MAX.min(signs.len() - at);
            let known = (1..=longest).rev().find_map(|length| {
                let word: String = signs[at..at + length].iter().collect();
                Some((length, self.meanings.get(&word)?))
            });
            let Some((length, meaning)) = known else {
                at += 1;
                continue;
            };
            words.extend(pairs(&signs[unknown..at]));
            words.push(meaning.clone());
            at += length;
            unknown = at;
        }
        words.extend(pairs(&signs[unknown..]));
        words
    }
}

fn plain(word: &str) -> String {
    word.replace(HUMP, "").to_ascii_lowercase()
}

fn is_test(word: &str) -> bool {
    word.starts_with("test") && word.len() > 7
}

/// `!vote` for `vote`, and the other way round.
pub(crate) fn opposite(word: &str) -> String {
    match word.strip_prefix('!') {
        Some(word) => word.to_owned(),
        None => format!("!{word}"),
    }
}

fn pairs(signs: &[char]) -> impl Iterator<Item = String> {
    signs.windows(2).map(|pair| pair.iter().collect())
}
/// A word without its ending, if enough letters remain.
pub(crate) fn stem(word: &str) -> String {
    for (end, instead) in [("ied", "y"), ("ies", "y")] {
        if let Some(stem) = word.strip_suffix(end).filter(|stem| stem.len() >= 3) {
            return format!("{stem}{instead}");
        }
    }
    for end in ["ing", "ed", "es", "s", "e"] {
        let stem = word.strip_suffix(end).filter(|stem| stem.len() >= 3);
        let Some(stem) = stem.filter(|stem| end != "s" || !stem.ends_with('s')) else {
            continue;
        };
        let is_doubled = |last: char| {
            !matches!(last, 'l' | 's') && stem[..stem.len() - 1].ends_with(last) && end.len() > 1
        };
        let last = stem.chars().last().filter(|last| is_doubled(*last));
        return stem[..stem.len() - usize::from(last.is_some())].to_owned();
    }
    word.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> String {
        Words::default().all(text).join(" ")
    }

    #[test]
    fn words_lose_their_endings_and_get_the_name_of_their_meaning() {
        assert_eq!(read("Committed entries, dropped"), "commit entry los");
        assert_eq!(read("prevLogIndex"), "prev log index prevlogindex");
        let meanings = read("the deleted node comes back");
        assert_eq!(read("A removed peer reappears"), meanings);
        assert_eq!(read("删掉的节点又回来了"), meanings);
    }

    #[test]
    fn a_denial_turns_the_next_word_around() {
        assert_eq!(read("node 2 never gets a vote"), "peer los vot");
        assert_eq!(read("a leader cannot commit"), "lead !commit");
        assert_eq!(read("it doesn't answer, but commits"), "unanswer commit");
        assert_eq!(read("no longer stuck"), "!stuck");
        assert_eq!(read("nobody becomes leader"), read("选不出主"));
    }

    #[test]
    fn numbers_and_names_of_tests_mean_nothing() {
        assert_eq!(read("7 TestBasicAgree2B 3021"), "");
        assert_eq!(read("跑二十次会失败一次，偶尔才出现"), "fail flaky");
    }

    #[test]
    fn unknown_chinese_falls_into_pairs() {
        assert_eq!(read("快照天气真好"), "snapshot 天气 气真 真好");
    }
}
