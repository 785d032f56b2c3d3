//! Heuristics that refine source locations using the student's Go files.

use std::collections::BTreeMap;

use trace::Code;

/// The contents of the student's Go files, keyed by base name.
pub type SourceFiles = BTreeMap<String, String>;

/// Completes a source location: looks up the function name if the line number is known, and the
/// file and line number otherwise.
pub(super) fn complete_location(code: Option<&mut Code>, files: &SourceFiles) {
    let Some(code) = code else {
        return;
    };
    if code.line == 0 {
        let found = files.iter().find_map(|(file, text)| {
            let functions = function_declarations(text);
            let mut named = functions.filter(|(_, name)| *name == code.function);
            let (line, _) = named.next()?;
            // Give up if the name is ambiguous.
            named.next().is_none().then(|| (file.clone(), line))
        });
        if let Some((file, line)) = found {
            (code.file, code.line) = (file, line);
        }
    } else if let Some(text) = files.get(&code.file) {
        let before = function_declarations(text).take_while(|(line, _)| *line <= code.line);
        if let Some((_, name)) = before.last() {
            name.clone_into(&mut code.function);
        }
    }
}

/// Updates the source location `code` to point to the line that builds the request for the RPC
/// method `call`, rather than the line that sends it.
///
/// If only one function builds such requests, that function is used. If several do, the one on the
/// call stack is used. If none is on the stack, this falls back to [`blame_caller_of_setter`].
pub(super) fn blame_request_builder(code: &mut Option<Code>, call: &str, files: &SourceFiles) {
    let builders = find_request_builders(call, files);
    let is_in =
        |one: &Code, other: &Code| (&one.file, &one.function) == (&other.file, &other.function);
    if let Some(first) = builders.first()
        && builders.iter().all(|other| is_in(first, other))
    {
        *code = Some(first.clone());
        return;
    }
    let Some(code) = code else {
        return;
    };
    let built = call_stack(code, files).find_map(|location| {
        let is_before =
            |builder: &&Code| is_in(builder, &location) && builder.line <= location.line;
        builders.iter().rfind(is_before)
    });
    match built {
        Some(built) => code.clone_from(built),
        None => blame_caller_of_setter(code, files),
    }
}

/// Returns the type of the first parameter if `line` declares the method `call`.
fn request_type<'a>(line: &'a str, call: &str) -> Option<&'a str> {
    let (before, parameters) = line.split_once(&format!("{call}("))?;
    let is_method = !call.is_empty() && before.starts_with("func ") && before.ends_with(' ');
    let first = parameters.split([',', ')']).next()?;
    let type_name = first.rsplit([' ', '*', '.']).next()?;
    (is_method && !type_name.is_empty()).then_some(type_name)
}

/// Whether the Go source `line` creates a value of the struct type `name`.
fn is_struct_construction(line: &str, name: &str) -> bool {
    // Function and type declarations can match the same patterns.
    let is_declaration = line.starts_with("func ") || line.starts_with("type ");
    let builds = [
        format!("{name}{{"),
        format!("{name} {{"),
        format!("new({name})"),
    ];
    !is_declaration
        && line.contains(name)
        && builds.iter().any(|pattern| has_word_prefix(line, pattern))
}

/// Whether `line` builds a TinyKV message of type `kind`. All messages share one struct, so this
/// looks for a field such as `MsgType: pb.MessageType_MsgAppend`.
fn is_tinykv_message_construction(line: &str, kind: &str) -> bool {
    let value = line
        .split_once("MsgType:")
        .or(line.split_once("MsgType = "));
    let value = value.and_then(|(_, after)| after.split([',', '}']).next());
    let value = value.and_then(|value| value.trim().split_once("MessageType_"));
    value.is_some_and(|(_, name)| name == kind)
}

/// Returns all lines that build a request for the method `call`.
fn find_request_builders(call: &str, files: &SourceFiles) -> Vec<Code> {
    let sources = files.iter().filter(|(name, _)| !name.ends_with("_test.go"));
    let mut lines = sources.clone().flat_map(|(_, text)| text.lines());
    let request = lines.find_map(|line| request_type(line, call));
    let builds = |line: &str| match request {
        Some(request) => is_struct_construction(line, request),
        None => is_tinykv_message_construction(line, call),
    };
    let built = sources.flat_map(|(file, text)| {
        let lines = (1_u32..).zip(text.lines());
        let lines = lines.map(|(line, text)| (line, strip_comment(text)));
        let lines = lines.filter(|(_, line)| builds(line));
        lines.map(move |(line, _)| {
            let mut code = Code {
                file: file.clone(),
                line,
                ..Code::default()
            };
            complete_location(Some(&mut code), files);
            code
        })
    });
    built.collect()
}

/// Updates the source location `code` to point to the line that slices the log for a request
/// without copying it.
///
/// The enclosing function is searched first, unless it makes a copy, and then all files. A match is
/// only used if it is unique.
pub(super) fn blame_uncopied_slice(code: &mut Code, files: &SourceFiles) {
    let body = enclosing_function_lines(code, files);
    let copies = |text: &str| {
        ["copy(", "Clone(", "...)"]
            .iter()
            .any(|it| text.contains(it))
    };
    let slices_to_end = |text: &str| text.trim_end_matches(',').ends_with(":]");
    if !body.iter().any(|(_, text)| copies(text))
        && let Some(line) = find_unique_line(&body, slices_to_end)
    {
        code.line = line;
        return;
    }
    let is_field = |text: &str| text.starts_with("Entries:") || text.contains("rgs.Entries = ");
    let lines = files.iter().flat_map(|(file, text)| {
        let lines = (1_u32..).zip(text.lines().map(|line| strip_comment(line).trim()));
        let lines = lines.filter(|(_, text)| is_field(text) && slices_to_end(text));
        lines.map(move |(line, _)| (file, line))
    });
    if let [(file, line)] = lines.collect::<Vec<_>>()[..] {
        *code = Code {
            file: file.clone(),
            line,
            ..Code::default()
        };
        complete_location(Some(code), files);
    }
}

/// Updates the source location `code`, at which a server becomes leader, to point to the preceding
/// check for a granted vote. Does nothing if the enclosing function has no such check.
pub(super) fn blame_vote_check(code: &mut Code, files: &SourceFiles) {
    let checks_grant = |text: &str| text.contains("if ") && text.to_lowercase().contains("granted");
    let body = enclosing_function_lines(code, files);
    let mut before = body.iter().filter(|(line, _)| *line <= code.line);
    if let Some((line, _)) = before.rfind(|(_, text)| checks_grant(text)) {
        code.line = *line;
    }
}

/// Updates the source location `code` to the innermost stack frame whose statement comes after an
/// `if` or `case`. That function decides whether to vote, become leader or commit, so a missing
/// check belongs there.
pub(super) fn blame_deciding_caller(code: &mut Code, files: &SourceFiles) {
    walk_callers_while(code, files, |body, statement| {
        let mut before = body.iter().filter(|(line, _)| *line <= statement);
        !before.any(|(_, text)| has_condition(text))
    });
}

/// Updates the source location `code` to the innermost stack frame that is not a setter. A setter
/// is a function with no condition and no other assignment. Blaming one would group unrelated bugs
/// together.
pub(super) fn blame_caller_of_setter(code: &mut Code, files: &SourceFiles) {
    let assigns = |text: &str| [" = ", "+=", "++"].iter().any(|ch| text.contains(ch));
    walk_callers_while(code, files, |body, statement| {
        let mut others = body.iter().filter(|(line, _)| *line != statement);
        !others.any(|(_, text)| has_condition(text) || assigns(text))
    });
}

/// Updates the source location `code` to the caller that supplies the assigned value, skipping
/// functions that only forward a parameter. For example, the bug is not in `becomeFollower(term)`
/// but in the caller that passes a stale term.
pub(super) fn blame_value_origin(code: &mut Code, files: &SourceFiles) {
    blame_caller_of_setter(code, files);
    walk_callers_while(code, files, |body, statement| {
        let text = body.iter().find(|(line, _)| *line == statement);
        let value = text.and_then(|(_, text)| text.split_once(" = ").or(text.split_once('(')));
        let value = value.and_then(|(_, after)| after.split([',', ')']).next());
        let head = body.first().map_or("", |(_, head)| head);
        let head = head.strip_prefix("func (").unwrap_or(head);
        let parameters = head.split_once('(').map_or("", |(_, after)| after);
        let names = parameters.split(',');
        let mut names = names.filter_map(|parameter| parameter.split_whitespace().next());
        names.any(|name| Some(name) == value)
    });
}

/// Locates `newRaft`, which restores the Raft state in TinyKV long before the first state line.
/// Returns `None` for the MIT labs.
pub(super) fn find_new_raft_function(files: &SourceFiles) -> Option<Code> {
    let is_tinykv = |text: &String| text.contains("func newRaft(c *Config)");
    let mut code = Code::from_function("newRaft").filter(|_| files.values().any(is_tinykv));
    complete_location(code.as_mut(), files);
    code
}

/// The TinyKV function that persists a `Ready`.
pub(super) const SAVE_READY_STATE: &str = "SaveReadyState";

/// Locates the declaration of [`SAVE_READY_STATE`]. Returns `None` for the MIT labs.
pub(super) fn find_save_ready_state(files: &SourceFiles) -> Option<Code> {
    let mut code = Code::from_function(SAVE_READY_STATE);
    complete_location(code.as_mut(), files);
    code.filter(|code| code.line > 0)
}

/// Updates the source location `code` to point to the send on the apply channel that is nearest on
/// the call stack. Does nothing unless the sources contain several such sends, because only
/// concurrent senders can reorder messages.
pub(super) fn blame_apply_sender(code: &mut Code, files: &SourceFiles) {
    let sends = |text: &str| {
        let channel = text.split_once("<-").map(|(before, _)| before.trim_end());
        let name = channel.and_then(|channel| channel.rsplit([' ', '.', '\t']).next());
        name.is_some_and(|name| name.to_lowercase().contains("apply"))
    };
    let sources = files.iter().filter(|(name, _)| !name.ends_with("_test.go"));
    let lines = sources.flat_map(|(_, text)| text.lines().map(strip_comment));
    if lines.filter(|text| sends(text)).count() < 2 {
        return;
    }
    let found = call_stack(code, files).find_map(|location| {
        let line = find_unique_line(&enclosing_function_lines(&location, files), sends)?;
        Some(Code { line, ..location })
    });
    if let Some(found) = found {
        *code = found;
    }
}

/// Replaces the source location `code` with its caller for as long as `is_helper` returns true.
/// `is_helper` receives the lines of the enclosing function and the line number of the statement.
fn walk_callers_while(
    code: &mut Code,
    files: &SourceFiles,
    is_helper: impl Fn(&[(u32, &str)], u32) -> bool,
) {
    while let Some(caller) = caller_of(code, files) {
        let body = enclosing_function_lines(code, files);
        if body.is_empty() || !is_helper(&body, code.line) {
            return;
        }
        *code = caller;
    }
}

/// Iterates over `code` and its callers, innermost first.
fn call_stack(code: &Code, files: &SourceFiles) -> impl Iterator<Item = Code> {
    std::iter::successors(Some(code.clone()), move |callee| caller_of(callee, files))
}

fn caller_of(code: &Code, files: &SourceFiles) -> Option<Code> {
    let mut caller = Some(code.clone().into_caller()).filter(|caller| caller != code);
    complete_location(caller.as_mut(), files);
    caller
}

fn has_condition(line: &str) -> bool {
    ["if ", "case "]
        .iter()
        .any(|word| has_word_prefix(line, word))
}

/// Returns the numbered lines of the enclosing function, without comments or indentation. Empty if
/// the function is not in `files`.
fn enclosing_function_lines<'a>(code: &Code, files: &'a SourceFiles) -> Vec<(u32, &'a str)> {
    let text = files.get(&code.file).map_or("", String::as_str);
    let starts = function_declarations(text).map(|(line, _)| line);
    let Some(start) = starts.take_while(|line| *line <= code.line).last() else {
        return Vec::new();
    };
    let lines = (1_u32..).zip(text.lines());
    let lines = lines.skip_while(|(line, _)| *line < start);
    let is_end = |text: &str| text.starts_with('}') || text.starts_with("func ");
    let lines = lines.take_while(|(line, text)| *line == start || !is_end(text));
    lines
        .map(|(line, text)| (line, strip_comment(text).trim()))
        .collect()
}

/// Returns the number of the only matching line, or `None` if there is not exactly one.
fn find_unique_line(lines: &[(u32, &str)], predicate: impl Fn(&str) -> bool) -> Option<u32> {
    let mut found = lines.iter().filter(|(_, text)| predicate(text));
    let (line, _) = found.next()?;
    found.next().is_none().then_some(*line)
}

/// Updates the source location `code` to point to the enclosing `if`, provided that the statement
/// is alone in its block. If the statement should not have run, the bug is in the condition.
pub(super) fn blame_guard_condition(code: &mut Code, files: &SourceFiles) {
    let Some(text) = files.get(&code.file) else {
        return;
    };
    let lines = (1_u32..).zip(text.lines().map(|line| strip_comment(line).trim()));
    let lines: Vec<_> = lines.filter(|(_, text)| !text.is_empty()).collect();
    let guard = lines.windows(3).find_map(|three| match three {
        [(guard, head), (line, _), (_, "}")] if *line == code.line => {
            (head.starts_with("if ") && head.ends_with('{')).then_some(*guard)
        }
        _ => None,
    });
    code.line = guard.unwrap_or(code.line);
}

fn strip_comment(line: &str) -> &str {
    line.split("//").next().unwrap_or(line)
}

/// Whether `line` contains `pattern` starting at a word boundary.
fn has_word_prefix(line: &str, pattern: &str) -> bool {
    line.match_indices(pattern).any(|(at, _)| {
        let before = line[..at].chars().next_back();
        before.is_none_or(|ch| !ch.is_alphanumeric() && ch != '_')
    })
}

/// Returns the line and name of each function in a Go file. Assumes `gofmt` formatting.
fn function_declarations(text: &str) -> impl Iterator<Item = (u32, &str)> {
    let lines = (1_u32..).zip(text.lines());
    lines.filter_map(|(number, line)| {
        let mut rest = line.strip_prefix("func ")?.trim_start();
        if rest.starts_with('(') {
            rest = rest.split_once(')')?.1.trim_start();
        }
        let end = rest.find(|ch: char| !ch.is_alphanumeric() && ch != '_')?;
        Some((number, &rest[..end]))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE_SOURCE: &str = "package raft\n\nfunc (rf *Raft) RequestVote(args *Args) {\n\
        \trf.vote = 1\n}\n\nfunc Make[T any]() {\n}\n";

    const HANDLER_SOURCE: &str =
        "func (rf *Raft) AppendEntries(args *AppendArgs, reply *Reply) {\n}\n";
    const BUILDER_SOURCE: &str =
        "func (rf *Raft) send(i int) {\n\targs := &AppendArgs{Term: 1}\n}\n";
    const OTHER_BUILDER_SOURCE: &str = "func other() {\n\tx := new(AppendArgs)\n}\n";

    fn locate_request_builder(files: &SourceFiles) -> Option<(u32, String)> {
        let mut code = None;
        blame_request_builder(&mut code, "AppendEntries", files);
        code.map(|code| (code.line, code.function))
    }

    #[test]
    fn finds_line_that_builds_request() {
        let files = |texts: &[&str]| SourceFiles::from([("raft.go".to_owned(), texts.concat())]);
        let built = |texts: &[&str]| locate_request_builder(&files(texts));
        assert_eq!(
            built(&[HANDLER_SOURCE, BUILDER_SOURCE]),
            Some((4, "send".to_owned()))
        );
        assert_eq!(
            built(&[HANDLER_SOURCE, BUILDER_SOURCE, OTHER_BUILDER_SOURCE]),
            None
        );
        assert_eq!(built(&[BUILDER_SOURCE]), None);
        let earlier = "// args := &AppendArgs{}\n";
        assert_eq!(
            built(&[HANDLER_SOURCE, earlier, BUILDER_SOURCE]).map(|it| it.0),
            Some(5)
        );
        assert!(built(&[HANDLER_SOURCE, &BUILDER_SOURCE.replace("Args{", "Args {")]).is_some());
        let mut with_test = files(&[HANDLER_SOURCE, BUILDER_SOURCE]);
        with_test.insert("raft_test.go".to_owned(), OTHER_BUILDER_SOURCE.to_owned());
        assert!(locate_request_builder(&with_test).is_some());
    }

    #[test]
    fn prefers_request_builder_on_call_stack() {
        let text = [
            HANDLER_SOURCE,
            "func send(args *AppendArgs) bool {\n\treturn peer.Call(args)\n}\n",
            "func heartbeat() {\n\targs := AppendArgs{}\n\tsend(&args)\n}\n",
            "func replicate() {\n\targs := AppendArgs{Entries: all}\n\tsend(&args)\n}\n",
            "func retry() {\n\tif isOpen {\n\t\tsend(last)\n\t}\n}\n",
        ];
        let heuristic = |code: &mut Code, files: &SourceFiles| {
            let mut location = Some(code.clone());
            complete_location(location.as_mut(), files);
            blame_request_builder(&mut location, "AppendEntries", files);
            *code = location.expect("location should be resolved");
        };
        let marked = |lines: &[u32]| apply_heuristic(heuristic, &text.concat(), lines);
        assert_eq!(marked(&[4, 8]), 7);
        assert_eq!(marked(&[4, 12]), 11);
        assert_eq!(marked(&[4, 16]), 16);
        assert_eq!(marked(&[4]), 4);
    }

    #[test]
    fn finds_tinykv_message_by_type() {
        let text = "func Step() {\n\tif m.MsgType == pb.MessageType_MsgAppend {\n\t}\n}\n\
            func answer() {\n\tm.MsgType = pb.MessageType_MsgAppendResponse\n}\n\
            func send() {\n\tm := pb.Message{MsgType: pb.MessageType_MsgAppend, To: to}\n}\n";
        let mut code = None;
        blame_request_builder(
            &mut code,
            "MsgAppend",
            &[("raft.go".to_owned(), text.to_owned())].into(),
        );
        assert_eq!(code.map(|code| code.line), Some(9));
    }

    #[test]
    fn traces_forwarded_term_to_its_origin() {
        let text = "func (r *Raft) reset(term uint64) {\n\tif r.Term != term {\n\
            \t\tr.Term = term\n\t}\n}\n\
            func (r *Raft) follow(term, lead uint64) {\n\tr.reset(term)\n\tr.Lead = lead\n}\n\
            func (r *Raft) handle(m Message) {\n\tif isLeader {\n\
            \t\tr.follow(m.Term, m.From)\n\t}\n\tr.Term = m.Term\n}\n";
        assert_eq!(
            apply_heuristic(blame_value_origin, text, &[3, 7, 12, 1]),
            12
        );
        assert_eq!(apply_heuristic(blame_value_origin, text, &[14, 1]), 14);
    }

    #[test]
    fn locates_new_raft_function_only_in_tinykv() {
        let ready = "func ready() {\n\trn.Ready()\n}\n";
        let tinykv = format!("{ready}func newRaft(c *Config) *Raft {{\n}}\n");
        let line = |text: &str| {
            Some(find_new_raft_function(&[("raft.go".to_owned(), text.to_owned())].into())?.line)
        };
        assert_eq!((line(&tinykv), line(ready)), (Some(4), None));
    }

    #[test]
    fn finds_uncopied_log_slice() {
        let line = |takes: &str| {
            let text = format!(
                "func send() {{\n\t{takes}\n\targs := Args{{entries}}\n}}\n\n\
                func other() {{\n\tlog = log[1:]\n}}\n"
            );
            let file = "raft.go".to_owned();
            let files = SourceFiles::from([(file.clone(), text)]);
            let mut code = Code {
                file,
                line: 3,
                ..Code::default()
            };
            blame_uncopied_slice(&mut code, &files);
            code.line
        };
        assert_eq!(line("entries := log[next:] // copy(…) is slow"), 2);
        assert_eq!(line("entries := append([]Entry{}, log[next:]...)"), 3);
        assert_eq!(line("copy(entries, tail); tail = log[next:]"), 3);
        assert_eq!(line("entries := after(next)"), 3);
    }

    #[test]
    fn finds_vote_granted_check() {
        let text = "func other() {\n\tif x.Granted {\n\t}\n}\n\nfunc ask() {\n\
            \tif reply.VoteGranted {\n\t\tvotes++\n\t\trf.lead()\n\t}\n}\n\n\
            func lead() {\n\trf.role = Leader\n}\n";
        let files = SourceFiles::from([("raft.go".to_owned(), text.to_owned())]);
        let line = |line| {
            let file = "raft.go".to_owned();
            let mut code = Code {
                file,
                line,
                ..Code::default()
            };
            blame_vote_check(&mut code, &files);
            code.line
        };
        assert_eq!((line(9), line(14)), (7, 14));
    }

    #[test]
    fn blames_caller_that_decides_to_vote() {
        let text = "func RequestVote() {\n\tif isFree {\n\t\tgrant()\n\t}\n}\n\
            func grant() {\n\tsetVote()\n}\n\
            func setVote() {\n\t// if in doubt\n\tvote = 1\n}\n\
            func mayVote() {\n\tif isFree {\n\t\tvote = 1\n\t}\n}\n";
        let files = SourceFiles::from([("raft.go".to_owned(), text.to_owned())]);
        let marked = |line, callers: &[&str]| {
            let mut code = Code {
                file: "raft.go".to_owned(),
                line,
                function: String::new(),
                callers: callers.iter().map(|it| (*it).to_owned()).collect(),
            };
            blame_deciding_caller(&mut code, &files);
            (code.line, code.function)
        };
        let handler = (3, "RequestVote".to_owned());
        assert_eq!(marked(11, &["raft.go:7", "raft.go:3"]), handler);
        assert_eq!(marked(15, &["raft.go:3"]).0, 15);
        assert_eq!(marked(11, &[]).0, 11);
        assert_eq!(marked(11, &["damaged"]).0, 11);
    }

    /// Applies `heuristic` to the location at line `lines[0]` and returns the resulting line
    /// number. The remaining `lines` are the call stack.
    fn apply_heuristic(heuristic: fn(&mut Code, &SourceFiles), text: &str, lines: &[u32]) -> u32 {
        let callers = lines[1..].iter().map(|line| format!("raft.go:{line}"));
        let mut code = Code {
            file: "raft.go".to_owned(),
            line: lines[0],
            function: String::new(),
            callers: callers.collect(),
        };
        heuristic(&mut code, &[("raft.go".to_owned(), text.to_owned())].into());
        code.line
    }

    #[test]
    fn finds_uncopied_slice_outside_sender_only_if_unique() {
        let send = "func send() {\n\tcall(args)\n}\n";
        let fill = "func fill() {\n\targs.Entries = rf.log[next:]\n}\n";
        assert_eq!(
            apply_heuristic(blame_uncopied_slice, &[send, fill].concat(), &[2]),
            5
        );
        assert_eq!(
            apply_heuristic(blame_uncopied_slice, &[send, fill, fill].concat(), &[2]),
            2
        );
    }

    #[test]
    fn blame_skips_setters_but_not_helpers_with_logic() {
        let text = "func Append() {\n\tif isNewer {\n\t\tfollow(term)\n\t}\n}\n\
            func follow(term int) {\n\tsetTerm(term)\n\trf.role = Follower\n}\n\
            func setTerm(term int) {\n\trf.term = term\n\trf.persist()\n}\n\
            var after = 1\n";
        assert_eq!(
            apply_heuristic(blame_caller_of_setter, text, &[11, 7, 3]),
            7
        );
        assert_eq!(apply_heuristic(blame_caller_of_setter, text, &[11]), 11);
    }

    #[test]
    fn blames_apply_channel_send_only_if_there_are_several() {
        let handler = "func Install() {\n\ttake()\n\tgo func() { rf.applyCh <- snapshot }()\n}\n\
            func take() {\n\trf.applied = index\n\t<-rf.applySignal\n}\n";
        let both = format!("{handler}func apply() {{\n\trf.applyCh <- entry\n}}\n");
        assert_eq!(apply_heuristic(blame_apply_sender, &both, &[6, 2]), 3);
        assert_eq!(apply_heuristic(blame_apply_sender, &both, &[6]), 6);
        assert_eq!(apply_heuristic(blame_apply_sender, handler, &[6, 2]), 6);
    }

    #[test]
    fn blames_condition_that_guards_vote_reset() {
        let marked = |before: &str, after: &str| {
            let text = format!("{before}\n\n\tvote = -1\n{after}\n}}\n");
            let file = "raft.go".to_owned();
            let files = SourceFiles::from([(file.clone(), text)]);
            let mut code = Code {
                file,
                line: 3,
                ..Code::default()
            };
            blame_guard_condition(&mut code, &files);
            code.line
        };
        assert_eq!(marked("if role == Follower { // again", ""), 1);
        assert_eq!(marked("if role == Follower {", "\tterm = newer"), 3);
        assert_eq!(marked("func follow() {", ""), 3);
    }

    fn complete_location_in_sample(mut code: Code) -> (u32, String) {
        let files = SourceFiles::from([("raft.go".to_owned(), SAMPLE_SOURCE.to_owned())]);
        complete_location(Some(&mut code), &files);
        (code.line, code.function)
    }

    #[test]
    fn fills_in_missing_function_name_or_line() {
        let file = || "raft.go".to_owned();
        let line = |line| Code {
            file: file(),
            line,
            ..Code::default()
        };
        assert_eq!(
            complete_location_in_sample(line(4)),
            (4, "RequestVote".to_owned())
        );
        assert_eq!(complete_location_in_sample(line(8)), (8, "Make".to_owned()));
        assert_eq!(complete_location_in_sample(line(1)), (1, String::new()));
        let function = Code {
            function: "RequestVote".to_owned(),
            ..Code::default()
        };
        assert_eq!(
            complete_location_in_sample(function),
            (3, "RequestVote".to_owned())
        );
    }
}
