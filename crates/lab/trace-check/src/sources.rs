//! Heuristics that refine source locations using the student's Go files.

use std::collections::BTreeMap;

use trace::Code;

/// Maximum number of lines in a function that only looks up a log entry.
const MAX_ACCESSOR_LINES: usize = 9;

/// The contents of the student's Go files, keyed by base name.
pub type SourceFiles = BTreeMap<String, String>;

/// Completes a source location: looks up the function name if the line number is known, and the
/// file and line number otherwise.
pub fn complete_location(code: Option<&mut Code>, files: &SourceFiles) {
    let Some(code) = code else {
        return;
    };
    if code.line == 0 {
        let found = files.iter().find_map(|(file, text)| {
            let mut named = function_declarations(text).filter(|(_, name)| *name == code.function);
            let (line, _) = named.next()?;
            // Give up if the name is ambiguous.
            named.next().is_none().then(|| (file.clone(), line))
        });
        if let Some((file, line)) = found {
            code.file = file;
            code.line = line;
        }
    } else if let Some(text) = files.get(&code.file)
        && let Some((_, name)) =
            function_declarations(text).take_while(|(line, _)| *line <= code.line).last()
    {
        name.clone_into(&mut code.function);
    }
}

/// Returns the location of a line (1-based), with its function if the file is known.
#[must_use]
pub fn locate_line(file: &str, line: u32, files: &SourceFiles) -> Code {
    let mut code = Code::new(file, line);
    complete_location(Some(&mut code), files);
    code
}

/// Updates the source location `code` to point to the line that builds the request for the RPC
/// method `call`, rather than the line that sends it.
///
/// The nearest function on the call stack that builds such requests is used. If there is none but
/// only one function builds them, that function is used. Otherwise, this falls back to
/// [`blame_caller_of_setter`].
pub(crate) fn blame_request_builder(code: &mut Option<Code>, call: &str, files: &SourceFiles) {
    let builders = find_request_builders(call, files);
    let is_in = |one: &Code, other: &Code| one.file == other.file && one.function == other.function;
    let stack: Vec<_> = code.iter().flat_map(|sender| call_stack(sender, files)).collect();
    let built = stack.into_iter().find_map(|location| {
        let is_before =
            |builder: &&Code| is_in(builder, &location) && builder.line <= location.line;
        let line = builders.iter().rfind(is_before)?.line;
        Some(Code { line, ..location })
    });
    let only = builders.first().filter(|first| builders.iter().all(|other| is_in(first, other)));
    match (built.or_else(|| only.cloned()), code) {
        (None, Some(code)) => blame_caller_of_setter(code, files),
        (built, code) => *code = built,
    }
}

/// Returns the line that decided to send a request for the RPC method `call`. `code` is the line
/// that sent it, if known.
#[must_use]
pub fn locate_sender(mut code: Option<Code>, call: &str, files: &SourceFiles) -> Option<Code> {
    complete_location(code.as_mut(), files);
    blame_request_builder(&mut code, call, files);
    let mut code = code?;
    walk_callers_while(&mut code, files, |body, line| is_send_helper(body, line, files));
    Some(code)
}

/// Updates the source location `code`, which builds a leader's request, to the caller that should
/// have checked the role first.
pub(crate) fn blame_unguarded_sender(code: &mut Code, files: &SourceFiles) {
    walk_callers_while(code, files, |body, line| is_send_helper(body, line, files));
    if !is_send_helper(&enclosing_function_lines(code, files), code.line, files) {
        return;
    }
    // A stack ends at a `go` statement. The caller is still known if all others check the role.
    let is_unguarded = |caller: &Code| {
        let body = enclosing_function_lines(caller, files);
        !body
            .iter()
            .filter(|(line, _)| *line <= caller.line)
            .any(|(_, text)| text.to_lowercase().contains("leader"))
    };
    let callers: Vec<Code> =
        find_calls(&code.function, files).into_iter().filter(is_unguarded).collect();
    if let [caller] = &callers[..] {
        code.clone_from(caller);
    }
}

/// Whether the function `body` has several callers and leaves the decision to send to them. A
/// function that checks the role before `statement` decides for itself. So does one that takes a
/// lock, because the role can change while it waits.
fn is_send_helper(body: &[(u32, &str)], statement: u32, files: &SourceFiles) -> bool {
    let decides = |(line, text): &(u32, &str)| {
        let text = text.to_lowercase();
        let checks_role = has_condition(&text) && text.contains("leader");
        *line <= statement && (checks_role || text.contains(".lock("))
    };
    let head = body.first().and_then(|(_, text)| function_declarations(text).next());
    !body.iter().any(decides) && head.is_some_and(|(_, name)| find_calls(name, files).len() > 1)
}

fn find_calls(method: &str, files: &SourceFiles) -> Vec<Code> {
    let call = format!(".{method}(");
    find_student_lines(files, |text| text.contains(&call)).collect()
}

/// Returns the locations of the lines that match `predicate`, ignoring comments and the tester.
pub(crate) fn find_student_lines(
    files: &SourceFiles,
    predicate: impl Fn(&str) -> bool + Copy,
) -> impl Iterator<Item = Code> {
    // Since 2025, the tester's service, `rfsrv`, is in a file named `server.go`.
    let is_tester = |name: &str, text: &str| {
        let endings = ["test.go", "config.go", "persister.go"];
        endings.iter().any(|ending| name.ends_with(ending)) || text.contains("rfsrv")
    };
    files.iter().filter(move |(name, text)| !is_tester(name, text)).flat_map(move |(file, text)| {
        (1_u32..)
            .zip(text.lines().map(strip_comment))
            .filter(move |(_, text)| predicate(text))
            .map(move |(line, _)| locate_line(file, line, files))
    })
}

/// Updates the source location `code` to the `defer` statement if it points to a bare `return` or
/// to the end of a function, which is the line that Go reports while a deferred call runs.
pub(crate) fn blame_deferred_call(code: &mut Code, files: &SourceFiles) {
    let body = enclosing_function_lines(code, files);
    let statement = body.iter().find(|(line, _)| *line == code.line);
    let is_defer = |text: &str| text.starts_with("defer ") && !text.contains("nlock(");
    if statement.is_none_or(|(_, text)| *text == "return")
        && let Some((line, _)) =
            body.iter().rfind(|(line, text)| *line < code.line && is_defer(text))
    {
        code.line = *line;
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
    let builds = [format!("{name}{{"), format!("{name} {{"), format!("new({name})")];
    !is_declaration
        && line.contains(name)
        && builds.iter().any(|pattern| has_word_prefix(line, pattern))
}

/// Whether `line` builds a TinyKV message of type `kind`. All messages share one struct, so this
/// looks for a field such as `MsgType: pb.MessageType_MsgAppend`.
fn is_tinykv_message_construction(line: &str, kind: &str) -> bool {
    line.split_once("MsgType:")
        .or(line.split_once("MsgType = "))
        .and_then(|(_, after)| after.split([',', '}']).next())
        .and_then(|value| value.trim().split_once("MessageType_"))
        .is_some_and(|(_, name)| name == kind)
}

/// Returns all lines that build a request for the method `call`.
fn find_request_builders(call: &str, files: &SourceFiles) -> Vec<Code> {
    let request = files
        .iter()
        .filter(|(name, _)| !name.ends_with("_test.go"))
        .flat_map(|(_, text)| text.lines())
        .find_map(|line| request_type(line, call));
    let builds = |line: &str| match request {
        Some(request) => is_struct_construction(line, request),
        None => is_tinykv_message_construction(line, call),
    };
    find_student_lines(files, builds).collect()
}

/// Updates the source location `code` to point to the line that slices the log for a request
/// without copying it.
///
/// The enclosing function is searched first, unless it makes a copy, and then all files. A match is
/// only used if it is unique.
pub(crate) fn blame_uncopied_slice(code: &mut Code, files: &SourceFiles) {
    let body = enclosing_function_lines(code, files);
    let copies = |text: &str| contains_any(text, &["copy(", "Clone(", "...)"]);
    let slices_to_end = |text: &str| text.trim_end_matches(',').ends_with(":]");
    if !body.iter().any(|(_, text)| copies(text))
        && let Some(line) = find_unique_line(&body, slices_to_end)
    {
        code.line = line;
        return;
    }
    let is_field = |text: &str| text.starts_with("Entries:") || text.contains("rgs.Entries = ");
    let shares = |text: &str| is_field(text.trim()) && slices_to_end(text.trim());
    if let [only] = &find_student_lines(files, shares).collect::<Vec<_>>()[..] {
        code.clone_from(only);
    }
}

/// Updates the source location `code`, at which a server becomes leader, to point to the preceding
/// check for a granted vote. Does nothing if the enclosing function has no such check.
pub(crate) fn blame_vote_check(code: &mut Code, files: &SourceFiles) {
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
pub(crate) fn blame_deciding_caller(code: &mut Code, files: &SourceFiles) {
    walk_callers_while(code, files, |body, statement| {
        let mut before = body.iter().filter(|(line, _)| *line <= statement);
        !before.any(|(_, text)| has_condition(text))
    });
}

/// Updates the source location `code` to the innermost stack frame that is not a setter. A setter
/// is a function with no condition and no other assignment. Blaming one would group unrelated bugs
/// together.
pub(crate) fn blame_caller_of_setter(code: &mut Code, files: &SourceFiles) {
    let assigns = |text: &str| contains_any(text, &[" = ", "+=", "++"]);
    walk_callers_while(code, files, |body, statement| {
        let mut others = body.iter().filter(|(line, _)| *line != statement);
        !others.any(|(_, text)| has_condition(text) || assigns(text))
    });
}

/// Updates the source location `code` to the caller that supplies the assigned value, skipping
/// functions that only forward a parameter. For example, the bug is not in `becomeFollower(term)`
/// but in the caller that passes a stale term.
pub(crate) fn blame_value_origin(code: &mut Code, files: &SourceFiles) {
    blame_caller_of_setter(code, files);
    walk_callers_while(code, files, |body, statement| {
        let value = line_text(body, statement)
            .and_then(|text| text.split_once(" = ").or(text.split_once('(')))
            .and_then(|(_, after)| after.split([',', ')']).next());
        parameter_names(signature(body)).any(|name| Some(name) == value)
    });
}

fn line_text<'a>(body: &[(u32, &'a str)], number: u32) -> Option<&'a str> {
    body.iter().find(|(line, _)| *line == number).map(|(_, text)| *text)
}

/// The declaration of the function `body`, from its first parameter on.
fn signature<'a>(body: &[(u32, &'a str)]) -> &'a str {
    let head = body.first().map_or("", |(_, head)| head);
    let without_receiver = head.strip_prefix("func (").unwrap_or(head);
    without_receiver.split_once('(').map_or("", |(_, after)| after)
}

fn parameter_names(parameters: &str) -> impl Iterator<Item = &str> {
    parameters.split(',').filter_map(|parameter| parameter.split_whitespace().next())
}

/// Updates the source location `code` of a panic to the caller that passed an invalid index,
/// skipping accessors such as `entry(index)`. Each caller needs its own fix.
pub fn blame_accessor_caller(code: &mut Code, files: &SourceFiles) {
    walk_callers_while(code, files, |body, statement| {
        let (parameters, results) = signature(body).split_once(')').unwrap_or_default();
        let uses_parameter = line_text(body, statement)
            .unwrap_or_default()
            .split(|ch: char| !ch.is_alphanumeric())
            .any(|word| parameter_names(parameters).any(|name| name == word));
        let has_result = results.trim() != "{";
        let length = body.iter().filter(|(_, text)| !text.is_empty()).count();
        uses_parameter && has_result && length <= MAX_ACCESSOR_LINES
    });
}

/// Updates the source location `code` to point to the send on the apply channel that is nearest on
/// the call stack. Does nothing unless the sources contain several such sends, because only
/// concurrent senders can reorder messages.
pub(crate) fn blame_apply_sender(code: &mut Code, files: &SourceFiles) {
    let sends = |text: &str| {
        text.split_once("<-")
            .map(|(before, _)| before.trim_end())
            .and_then(|channel| channel.rsplit([' ', '.', '\t']).next())
            .is_some_and(|name| name.to_lowercase().contains("apply"))
    };
    let lines = files
        .iter()
        .filter(|(name, _)| !name.ends_with("_test.go"))
        .flat_map(|(_, text)| text.lines().map(strip_comment));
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
pub fn call_stack(code: &Code, files: &SourceFiles) -> impl Iterator<Item = Code> {
    std::iter::successors(Some(code.clone()), move |callee| caller_of(callee, files))
}

fn caller_of(code: &Code, files: &SourceFiles) -> Option<Code> {
    let mut caller = Some(code.clone().into_caller()).filter(|caller| caller != code);
    complete_location(caller.as_mut(), files);
    caller
}

fn has_condition(line: &str) -> bool {
    ["if ", "case "].iter().any(|word| has_word_prefix(line, word))
}

/// Returns the numbered lines of the enclosing function, without comments or indentation. Empty if
/// the function is not in `files`.
pub(crate) fn enclosing_function_lines<'a>(
    code: &Code,
    files: &'a SourceFiles,
) -> Vec<(u32, &'a str)> {
    let text = files.get(&code.file).map_or("", String::as_str);
    let Some(start) = function_declarations(text)
        .map(|(line, _)| line)
        .take_while(|line| *line <= code.line)
        .last()
    else {
        return Vec::new();
    };
    let is_end = |text: &str| text.starts_with('}') || text.starts_with("func ");
    (1_u32..)
        .zip(text.lines())
        .skip_while(|(line, _)| *line < start)
        .take_while(|(line, text)| *line == start || !is_end(text))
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
pub(crate) fn blame_guard_condition(code: &mut Code, files: &SourceFiles) {
    let Some(text) = files.get(&code.file) else {
        return;
    };
    let lines: Vec<_> = (1_u32..)
        .zip(text.lines().map(|line| strip_comment(line).trim()))
        .filter(|(_, text)| !text.is_empty())
        .collect();
    let guard = lines.windows(3).find_map(|three| match three {
        [(guard, head), (line, _), (_, "}")] if *line == code.line => {
            (head.starts_with("if ") && head.ends_with('{')).then_some(*guard)
        }
        _ => None,
    });
    code.line = guard.unwrap_or(code.line);
}

pub(crate) fn contains_any(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.contains(word))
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
pub fn function_declarations(text: &str) -> impl Iterator<Item = (u32, &str)> {
    (1_u32..).zip(text.lines()).filter_map(|(number, line)| {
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
        assert_eq!(built(&[HANDLER_SOURCE, BUILDER_SOURCE]), Some((4, "send".to_owned())));
        assert_eq!(built(&[HANDLER_SOURCE, BUILDER_SOURCE, OTHER_BUILDER_SOURCE]), None);
        assert_eq!(built(&[BUILDER_SOURCE]), None);
        let earlier = "// args := &AppendArgs{}\n";
        assert_eq!(
            built(&[HANDLER_SOURCE, earlier, BUILDER_SOURCE]).map(|(line, _)| line),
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
        assert_eq!(apply_heuristic(blame_value_origin, text, &[3, 7, 12, 1]), 12);
        assert_eq!(apply_heuristic(blame_value_origin, text, &[14, 1]), 14);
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
            let mut code = Code { file, line: 3, ..Code::default() };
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
            let mut code = Code { file, line, ..Code::default() };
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
                callers: callers.iter().map(|caller| (*caller).to_owned()).collect(),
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
        assert_eq!(apply_heuristic(blame_uncopied_slice, &[send, fill].concat(), &[2]), 5);
        assert_eq!(apply_heuristic(blame_uncopied_slice, &[send, fill, fill].concat(), &[2]), 2);
    }

    #[test]
    fn blame_skips_setters_but_not_helpers_with_logic() {
        let text = "func Append() {\n\tif isNewer {\n\t\tfollow(term)\n\t}\n}\n\
            func follow(term int) {\n\tsetTerm(term)\n\trf.role = Follower\n}\n\
            func setTerm(term int) {\n\trf.term = term\n\trf.persist()\n}\n\
            var after = 1\n";
        assert_eq!(apply_heuristic(blame_caller_of_setter, text, &[11, 7, 3]), 7);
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
            let mut code = Code { file, line: 3, ..Code::default() };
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
    fn course_files_are_not_searched() {
        let files =
            ["config.go", "persister.go", "raft.go"].map(|name| (name.to_owned(), "x".into()));
        let files = SourceFiles::from(files);
        let found = find_student_lines(&files, |_| true).map(|code| code.file);
        assert!(found.eq(["raft.go"]));
    }

    #[test]
    fn fills_in_missing_function_name_or_line() {
        let file = || "raft.go".to_owned();
        let line = |line| Code { file: file(), line, ..Code::default() };
        assert_eq!(complete_location_in_sample(line(4)), (4, "RequestVote".to_owned()));
        assert_eq!(complete_location_in_sample(line(8)), (8, "Make".to_owned()));
        assert_eq!(complete_location_in_sample(line(1)), (1, String::new()));
        let function = Code { function: "RequestVote".to_owned(), ..Code::default() };
        assert_eq!(complete_location_in_sample(function), (3, "RequestVote".to_owned()));
    }
}
