//! Chooses the line to mark among those that the trace shows running: a statement and its callers.

use trace::Code;

use crate::outline::{FunctionOutline, Outline};

impl Outline {
    /// Moves `code` to the innermost frame that is not a setter or a wrapper: a function with no
    /// condition and no other assignment. Marking one would group unrelated bugs together.
    pub fn skip_setters(&self, code: &mut Code) {
        self.skip_frames(code, |function, line| {
            function.conditions.iter().chain(&function.assignments).all(|other| *other == line)
        });
    }

    /// Moves `code` to the innermost frame that follows a condition. That function has decided to
    /// vote, to become leader or to commit.
    pub(crate) fn skip_unconditional(&self, code: &mut Code) {
        self.skip_frames(code, |function, line| {
            function.conditions.iter().all(|condition| *condition > line)
        });
    }

    /// Moves `code` to the caller that supplies the assigned value, such as the one that passes a
    /// stale term to `becomeFollower`.
    pub(crate) fn skip_forwarders(&self, code: &mut Code) {
        self.skip_setters(code);
        self.skip_frames(code, |function, line| function.forwards.contains(&line));
    }

    /// Moves `code` to the caller that passed an index to an accessor such as `entry(index)`.
    pub fn skip_accessors(&self, code: &mut Code) {
        self.skip_frames(code, |function, line| function.lookups.contains(&line));
    }

    /// While a deferred call runs, Go reports the line that returns. Moves `code` from there to the
    /// `defer` statement, if only one can be running.
    pub(crate) fn find_deferred_call(&self, code: &mut Code) {
        if let Some(function) = self.function_at(code)
            && (code.line == function.last || function.returns.contains(&code.line))
            && let [deferred] = function.defers[..]
            && deferred < code.line
        {
            code.line = deferred;
        }
    }

    /// Replaces `code` with its caller for as long as `is_helper` holds for its function and line.
    fn skip_frames(&self, code: &mut Code, is_helper: impl Fn(&FunctionOutline, u32) -> bool) {
        while self.function_at(code).is_some_and(|function| is_helper(function, code.line))
            && let Some(caller) = self.caller_of(code)
        {
            *code = caller;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OUTLINE: &str = r#"{"raft.go":{"functions":[
        {"name":"setTerm","first":1,"last":4,"assignments":[2],"forwards":[2]},
        {"name":"follow","first":10,"last":15,"assignments":[12],"forwards":[11]},
        {"name":"handle","first":20,"last":29,"conditions":[22],"defers":[21],"returns":[24]},
        {"name":"entry","first":30,"last":32,"lookups":[31]}]}}"#;

    /// Returns the line to which `choose` moves the first of the lines in `stack`.
    fn chosen_line(choose: fn(&Outline, &mut Code), stack: &[u32]) -> u32 {
        let outline = serde_json::from_str(OUTLINE).expect("outline should parse");
        let mut code = Code::new("raft.go", stack[0]);
        code.callers = stack[1..].iter().map(|line| format!("raft.go:{line}")).collect();
        choose(&outline, &mut code);
        code.line
    }

    #[test]
    fn helpers_are_skipped_along_the_traced_stack() {
        let stack = [2, 11, 23];
        assert_eq!(chosen_line(Outline::skip_setters, &stack), 11);
        assert_eq!(chosen_line(Outline::skip_forwarders, &stack), 23);
        assert_eq!(chosen_line(Outline::skip_unconditional, &[2, 11, 23, 99]), 23);
        assert_eq!(chosen_line(Outline::skip_accessors, &[31, 12, 23]), 12);
    }

    #[test]
    fn helper_is_marked_if_trace_has_no_caller() {
        assert_eq!(chosen_line(Outline::skip_forwarders, &[2]), 2);
        assert_eq!(chosen_line(Outline::skip_setters, &[99, 23]), 99);
    }

    #[test]
    fn return_stands_for_the_deferred_call() {
        let lines = [23, 24, 29].map(|line| chosen_line(Outline::find_deferred_call, &[line]));
        assert_eq!(lines, [23, 21, 21]);
    }
}
