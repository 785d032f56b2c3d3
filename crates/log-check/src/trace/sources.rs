//! What the student's sources add to a place in the code.

use super::outcome::Code;

/// Adds the function of a line, or the line of a function.
pub(super) fn complete(code: Option<&mut Code>, files: &[(String, String)]) {
    let Some(code) = code else {
        return;
    };
    if code.line == 0 {
        let found = files.iter().find_map(|(file, text)| {
            let functions = functions(text);
            let mut named = functions.filter(|(_, name)| *name == code.function);
            let (line, _) = named.next()?;
            // With two functions of this name, it is not certain which one it is.
            named.next().is_none().then(|| (file.clone(), line))
        });
        if let Some((file, line)) = found {
            (code.file, code.line) = (file, line);
        }
    } else if let Some((_, text)) = files.iter().find(|(file, _)| *file == code.file) {
        let before = functions(text).take_while(|(line, _)| *line <= code.line);
        if let Some((_, name)) = before.last() {
            name.clone_into(&mut code.function);
        }
    }
}

/// The place that makes the requests of a kind: `call` is the function that they call. Absent
/// unless only one function makes them.
pub(super) fn maker_of(call: &str, files: &[(String, String)]) -> Option<Code> {
    let own = files.iter().filter(|(name, _)| !name.ends_with("_test.go"));
    let mut lines = own.clone().flat_map(|(_, text)| text.lines());
    let request = lines.find_map(|line| {
        let (before, parameters) = line.split_once(&format!("{call}("))?;
        let is_method = before.starts_with("func ") && before.ends_with(' ');
        let first = parameters.split([',', ')']).next()?;
        let of = first.rsplit([' ', '*', '.']).next()?;
        (is_method && !of.is_empty()).then_some(of)
    })?;
    let makes = [format!("{request}{{"), format!("new({request})")];
    let mut made = own.flat_map(|(file, text)| {
        let lines = (1_u32..).zip(text.lines());
        let lines = lines.map(|(line, text)| (line, without_comment(text)));
        let lines = lines.filter(|(_, line)| makes.iter().any(|words| has_word(line, words)));
        lines.map(move |(line, _)| Code {
            file: file.clone(),
            line,
            ..Code::default()
        })
    });
    let mut first = made.next()?;
    complete(Some(&mut first), files);
    let is_same = |mut code: Code| {
        complete(Some(&mut code), files);
        (&code.file, &code.function) == (&first.file, &first.function)
    };
    made.all(is_same).then_some(first)
}

/// Moves from the line that makes a request to the one that takes its entries from the log without
/// a copy. It stays unless the function has exactly one such line, and copies nothing.
pub(super) fn shared_entries(code: &mut Code, files: &[(String, String)]) {
    let Some((_, text)) = files.iter().find(|(file, _)| *file == code.file) else {
        return;
    };
    let begins = || functions(text).map(|(line, _)| line);
    let begin = begins().take_while(|line| *line <= code.line).last();
    let end = begins().find(|line| *line > code.line);
    let body = begin.unwrap_or(0)..end.unwrap_or(u32::MAX);
    let lines = (1_u32..).zip(text.lines());
    let lines = lines.filter(|(line, _)| body.contains(line));
    let lines = lines.map(|(line, text)| (line, without_comment(text)));
    let copies = |text: &str| {
        ["copy(", "Clone(", "...)"]
            .iter()
            .any(|it| text.contains(it))
    };
    if lines.clone().any(|(_, text)| copies(text)) {
        return;
    }
    let takes_end = |text: &str| text.trim_end().trim_end_matches(',').ends_with(":]");
    let mut shared = lines.filter(|(_, text)| takes_end(text));
    if let (Some((line, _)), None) = (shared.next(), shared.next()) {
        code.line = line;
    }
}

/// Moves from the line where a server begins to lead to the one that looks whether an answer grants
/// a vote, if it is before it in the same function.
pub(super) fn count_of_votes(code: &mut Code, files: &[(String, String)]) {
    let Some((_, text)) = files.iter().find(|(file, _)| *file == code.file) else {
        return;
    };
    let begin = functions(text).map(|(line, _)| line);
    let begin = begin.take_while(|line| *line <= code.line).last();
    let lines = (1_u32..).zip(text.lines());
    let lines = lines.filter(|(line, _)| Some(*line) >= begin && *line <= code.line);
    let looks = |line: &str| line.contains("if ") && line.to_lowercase().contains("granted");
    if let Some((line, _)) = lines.filter(|(_, text)| looks(text)).last() {
        code.line = line;
    }
}

/// Moves from a vote to the callers of its function, while that function decides nothing: it has no
/// condition before the line. What a voter forgot to check belongs where it decides.
pub(super) fn decision_to_vote(code: &mut Code, files: &[(String, String)]) {
    while !code.callers.is_empty()
        && let Some((_, text)) = files.iter().find(|(file, _)| *file == code.file)
    {
        let begin = functions(text).map(|(line, _)| line);
        let begin = begin.take_while(|line| *line <= code.line).last();
        let lines = (1_u32..).zip(text.lines());
        let mut before = lines.filter(|(line, _)| Some(*line) >= begin && *line <= code.line);
        let decides = |line: &str| ["if ", "case "].iter().any(|word| has_word(line, word));
        let caller = code.clone().decided_by();
        if caller == *code || before.any(|(_, line)| decides(without_comment(line))) {
            return;
        }
        *code = caller;
        complete(Some(code), files);
    }
}

/// Moves from a statement to the `if` that guards nothing else. If the statement must not happen,
/// this condition is wrong.
pub(super) fn condition_of(code: &mut Code, files: &[(String, String)]) {
    let Some((_, text)) = files.iter().find(|(file, _)| *file == code.file) else {
        return;
    };
    let lines = (1_u32..).zip(text.lines().map(|line| without_comment(line).trim()));
    let lines: Vec<_> = lines.filter(|(_, text)| !text.is_empty()).collect();
    let guard = lines.windows(3).find_map(|three| match three {
        [(guard, head), (line, _), (_, "}")] if *line == code.line => {
            (head.starts_with("if ") && head.ends_with('{')).then_some(*guard)
        }
        _ => None,
    });
    code.line = guard.unwrap_or(code.line);
}

fn without_comment(line: &str) -> &str {
    line.split("//").next().unwrap_or(line)
}

/// Whether a line has these words, not as the end of a longer name.
fn has_word(line: &str, words: &str) -> bool {
    line.match_indices(words).any(|(at, _)| {
        let before = line[..at].chars().next_back();
        before.is_none_or(|sign| !sign.is_alphanumeric() && sign != '_')
    })
}

/// The functions of a Go file, with their lines. `gofmt` begins them without spaces.
fn functions(text: &str) -> impl Iterator<Item = (u32, &str)> {
    let lines = (1_u32..).zip(text.lines());
    lines.filter_map(|(number, line)| {
        let mut rest = line.strip_prefix("func ")?.trim_start();
        if rest.starts_with('(') {
            rest = rest.split_once(')')?.1.trim_start();
        }
        let end = rest.find(|sign: char| !sign.is_alphanumeric() && sign != '_')?;
        Some((number, &rest[..end]))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "package raft\n\nfunc (rf *Raft) RequestVote(args *Args) {\n\
        \trf.vote = 1\n}\n\nfunc Make[T any]() {\n}\n";

    #[test]
    fn the_sources_name_who_makes_a_request() {
        let handler = "func (rf *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {\n}\n";
        let maker = "func (rf *Raft) send(i int) {\n\targs := &AppendArgs{Term: 1}\n}\n";
        let files = |texts: &[&str]| vec![("raft.go".to_owned(), texts.concat())];
        let made = maker_of("AppendEntries", &files(&[handler, maker])).expect("a function");
        assert_eq!((made.line, made.function.as_str()), (4, "send"));
        let other = "func other() {\n\tx := new(AppendArgs)\n}\n";
        assert_eq!(
            maker_of("AppendEntries", &files(&[handler, maker, other])),
            None
        );
        assert_eq!(maker_of("AppendEntries", &files(&[maker])), None);
        let earlier = "// args := &AppendArgs{}\n";
        let made = maker_of("AppendEntries", &files(&[handler, earlier, maker]));
        assert_eq!(made.map(|code| code.line), Some(5));
        let mut with_test = files(&[handler, maker]);
        with_test.push(("raft_test.go".to_owned(), other.to_owned()));
        assert!(maker_of("AppendEntries", &with_test).is_some());
    }

    #[test]
    fn entries_without_a_copy_are_marked_where_they_are_taken() {
        let line = |takes: &str| {
            let text = format!(
                "func send() {{\n\t{takes}\n\targs := Args{{entries}}\n}}\n\n\
                func other() {{\n\tlog = log[1:]\n}}\n"
            );
            let file = "raft.go".to_owned();
            let files = [(file.clone(), text)];
            let mut code = Code {
                file,
                line: 3,
                ..Code::default()
            };
            shared_entries(&mut code, &files);
            code.line
        };
        assert_eq!(line("entries := log[next:] // copy(…) is slow"), 2);
        assert_eq!(line("entries := append([]Entry{}, log[next:]...)"), 3);
        assert_eq!(line("copy(entries, tail); tail = log[next:]"), 3);
        assert_eq!(line("entries := after(next)"), 3);
    }

    #[test]
    fn votes_are_counted_where_the_answer_is_read() {
        let text = "func other() {\n\tif x.Granted {\n\t}\n}\n\nfunc ask() {\n\
            \tif reply.VoteGranted {\n\t\tvotes++\n\t\trf.lead()\n\t}\n}\n\n\
            func lead() {\n\trf.role = Leader\n}\n";
        let files = [("raft.go".to_owned(), text.to_owned())];
        let line = |line| {
            let file = "raft.go".to_owned();
            let mut code = Code {
                file,
                line,
                ..Code::default()
            };
            count_of_votes(&mut code, &files);
            code.line
        };
        assert_eq!((line(9), line(14)), (7, 14));
    }

    #[test]
    fn a_vote_is_marked_where_the_voter_decides() {
        let text = "func RequestVote() {\n\tif isFree {\n\t\tgrant()\n\t}\n}\n\
            func grant() {\n\tsetVote()\n}\n\
            func setVote() {\n\t// if in doubt\n\tvote = 1\n}\n\
            func mayVote() {\n\tif isFree {\n\t\tvote = 1\n\t}\n}\n";
        let files = [("raft.go".to_owned(), text.to_owned())];
        let marked = |line, callers: &[&str]| {
            let mut code = Code {
                file: "raft.go".to_owned(),
                line,
                function: String::new(),
                callers: callers.iter().map(|it| (*it).to_owned()).collect(),
            };
            decision_to_vote(&mut code, &files);
            (code.line, code.function)
        };
        let handler = (3, "RequestVote".to_owned());
        assert_eq!(marked(11, &["raft.go:7", "raft.go:3"]), handler);
        assert_eq!(marked(15, &["raft.go:3"]).0, 15);
        assert_eq!(marked(11, &[]).0, 11);
        assert_eq!(marked(11, &["damaged"]).0, 11);
    }

    #[test]
    fn a_cleared_vote_is_marked_at_a_condition_that_guards_only_this() {
        let marked = |before: &str, after: &str| {
            let text = format!("{before}\n\n\tvote = -1\n{after}\n}}\n");
            let file = "raft.go".to_owned();
            let files = [(file.clone(), text)];
            let mut code = Code {
                file,
                line: 3,
                ..Code::default()
            };
            condition_of(&mut code, &files);
            code.line
        };
        assert_eq!(marked("if role == Follower { // again", ""), 1);
        assert_eq!(marked("if role == Follower {", "\tterm = newer"), 3);
        assert_eq!(marked("func follow() {", ""), 3);
    }

    fn completed(mut code: Code) -> (u32, String) {
        let files = [("raft.go".to_owned(), SOURCE.to_owned())];
        complete(Some(&mut code), &files);
        (code.line, code.function)
    }

    #[test]
    fn the_sources_name_functions_and_lines() {
        let file = || "raft.go".to_owned();
        let line = |line| Code {
            file: file(),
            line,
            ..Code::default()
        };
        assert_eq!(completed(line(4)), (4, "RequestVote".to_owned()));
        assert_eq!(completed(line(8)), (8, "Make".to_owned()));
        assert_eq!(completed(line(1)), (1, String::new()));
        let function = Code {
            function: "RequestVote".to_owned(),
            ..Code::default()
        };
        assert_eq!(completed(function), (3, "RequestVote".to_owned()));
    }
}
