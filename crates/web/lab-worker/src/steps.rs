//! Builds the step-by-step explanation of a failed run.

use lab::{Cause, Crash};
use lab_protocol::view::Text;
use protocol::lab::KeyMoment;
use trace_check::{Code, Moment};
use types::{id::StoreId, time::VirtualTime};

/// One step of the explanation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Step {
    /// What happened.
    pub title: Text,
    /// The time in virtual microseconds, if known.
    pub us: Option<u64>,
    /// The server that acted, if known.
    pub server: Option<u32>,
    /// Whether this is one of the conflicting events that prove the violation.
    pub is_proof: bool,
    /// The line of the user's code that caused this step, if known.
    pub code: Option<Code>,
    /// Index into [`Cause::moments`], or `None` if the step does not come from that list.
    pub moment: Option<usize>,
}

/// Returns the steps that explain `cause`, in chronological order.
pub(crate) fn build_steps(cause: &Cause) -> Vec<Step> {
    let at = |title: Text, code: &Code| Step {
        title,
        us: None,
        server: None,
        is_proof: true,
        code: Some(code.clone()),
        moment: None,
    };
    let moment = |(nth, moment): (usize, &Moment)| Step {
        title: moment.title().into(),
        us: Some(moment.us),
        server: moment.store(),
        is_proof: moment.is_proof,
        code: moment.code.clone(),
        moment: Some(nth),
    };
    let mut steps: Vec<Step> = cause.moments().iter().enumerate().map(moment).collect();
    match cause {
        Cause::WorkerBlocked(stall) => steps.push(Step {
            title: cause.kind().into(),
            us: Some(stall.since_us),
            server: None,
            is_proof: false,
            code: stall.location().cloned(),
            moment: None,
        }),
        Cause::Crash(Crash::Timeout(waiting)) | Cause::Blocked(waiting) => {
            steps.extend(waiting.iter().map(|blocked| at(blocked.title().into(), &blocked.code)));
        }
        Cause::Crash(Crash::Panic { message, code }) => {
            steps.extend(code.iter().map(|code| at(message.as_str().into(), code)));
        }
        _ => {}
    }
    steps.sort_by_key(|step| step.us);
    steps
}

/// Returns the index of the step that is selected when a run is opened. Only steps with a known
/// time qualify. The last step at the source line of `cause` is preferred, then the last step that
/// proves the violation, and then the last step.
pub(crate) fn initial_step_index(steps: &[Step], cause: &Cause) -> Option<usize> {
    let last = |is_match: &dyn Fn(&Step) -> bool| {
        steps.iter().rposition(|step| step.us.is_some() && is_match(step))
    };
    last(&|step| step.code.is_some() && step.code.as_ref() == cause.code())
        .or_else(|| last(&|step| step.is_proof))
        .or_else(|| last(&|_| true))
}

/// Returns a timeline marker for each step that has a time.
pub(crate) fn timeline_markers(steps: &[Step]) -> Vec<KeyMoment> {
    let moment = |(number, step): (u32, &Step)| {
        Some(KeyMoment {
            number,
            at: VirtualTime::try_from(step.us?).ok()?,
            server: step.server.map(|server| StoreId::new(server.into())),
            is_proof: step.is_proof,
        })
    };
    (1..).zip(steps).filter_map(moment).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::code_at;

    fn make_step(us: Option<u64>, line: u32) -> Step {
        Step {
            title: "".into(),
            us,
            server: Some(3),
            is_proof: false,
            code: Some(code_at(line)),
            moment: None,
        }
    }

    #[test]
    fn initial_step_prefers_guilty_line_then_violation() {
        let panic =
            |line| Cause::Crash(Crash::Panic { message: String::new(), code: Some(code_at(line)) });
        let mut steps = [
            make_step(None, 4),
            make_step(Some(5), 1),
            make_step(Some(8), 4),
            make_step(Some(9), 2),
        ];
        assert_eq!(initial_step_index(&steps, &panic(4)), Some(2));
        assert_eq!(initial_step_index(&steps, &panic(7)), Some(3));
        assert_eq!(initial_step_index(&steps[..1], &panic(4)), None);
        steps[1].is_proof = true;
        assert_eq!(initial_step_index(&steps, &panic(4)), Some(2));
        assert_eq!(initial_step_index(&steps, &panic(7)), Some(1));
        let numbers = timeline_markers(&steps).into_iter().map(|moment| moment.number);
        assert_eq!(numbers.collect::<Vec<_>>(), [2, 3, 4]);
    }
}
