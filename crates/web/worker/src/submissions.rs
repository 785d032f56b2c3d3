//! Submission checking. The page starts one `submissions` worker, which distributes the links over
//! `checker` workers and reports the rows. If a submission makes a store panic, only the checker
//! that runs it is terminated.

use std::{cell::RefCell, rc::Rc};

use gloo_timers::callback::Timeout;
use i18n::{Lang, Locale, key};
use port::{Client, Server};
use protocol::submissions::{Job, JobError, Response, Row, Task};
use serde::{Deserialize, Serialize};
use submissions::{LinkVerdict, PreparedChallenge, Submission, TIMEOUT_SECS, Unchecked, report};

const MAX_CHECKERS: usize = 8;
/// Delay before a report is sent, in milliseconds. Results that arrive meanwhile are batched.
const REPORT_INTERVAL_MS: u32 = 100;

const PAGE: Server<Job, Response> = Server::NEW;
/// A checker's connection to the coordinator. The response to `Open` is `None`, and the response to
/// `Check` is the submission's result row.
const COORDINATOR: Server<Request, Option<Row>> = Server::NEW;

#[derive(Serialize, Deserialize)]
enum Request {
    Open(Task, Lang),
    Check(Submission),
}

/// Starts a `checker` worker, which checks one submission at a time.
pub(crate) fn run_checker() {
    port::set_panic_hook(port::report_failure);
    let mut opened = None;
    COORDINATOR.serve(move |request| match request {
        Request::Open(task, lang) => {
            let challenge =
                PreparedChallenge::open(&task).expect("the coordinator validated the task");
            opened = Some((challenge, report::load_locale(lang)));
            COORDINATOR.send(&None);
        }
        Request::Check(submission) => {
            let (challenge, locale) = opened.as_ref().expect("`Open` is the first request");
            let deadline = port::real_us() + TIMEOUT_SECS * 1_000_000;
            let outcome = challenge.check(&submission, &|| port::real_us() > deadline);
            COORDINATOR.send(&Some(report::build_result_row(&submission, &outcome, locale)));
        }
    });
}

/// Starts the `submissions` worker, which distributes the submissions over `checker` workers.
pub(crate) fn run() {
    port::set_panic_hook(port::report_failure);
    PAGE.serve(|job| match Coordinator::new(job) {
        Ok(coordinator) => {
            let cores = port::global_scope().navigator().hardware_concurrency() as usize;
            let count = cores.clamp(1, MAX_CHECKERS).min(coordinator.list.len());
            coordinator.send_report();
            let coordinator = Rc::new(RefCell::new(coordinator));
            for _ in 0..count {
                start_checker(&coordinator);
            }
        }
        Err(error) => PAGE.send(&Err(error)),
    });
}

/// Assigns submissions to checkers and collects their results. It is never dropped: the page
/// terminates this worker instead.
struct Coordinator {
    /// The first request to each checker.
    open: Request,
    locale: Locale,
    challenge: PreparedChallenge,
    list: Vec<Submission>,
    rows: Vec<Row>,
    /// The index of the first submission that no checker has received.
    next: usize,
    /// The checker workers by ID. An entry is `None` once that checker has finished or failed.
    checkers: Vec<Option<Checker>>,
    is_report_scheduled: bool,
}

struct Checker {
    client: Client<Request, Option<Row>>,
    /// The index of the submission that is being checked.
    current: Option<usize>,
}

impl Coordinator {
    fn new(Job { task, list, lang }: Job) -> Result<Self, JobError> {
        let locale = report::load_locale(lang);
        let challenge = PreparedChallenge::open(&task)
            .map_err(|error| JobError::Challenge(locale.translate(&error.message())))?;
        let list = submissions::parse_submission_list(&list);
        if list.iter().all(|submission| submission.runs.is_empty()) {
            return Err(JobError::NoLinks(locale.t(key!("submissions-no-links"))));
        }
        let waiting = |submission| report::build_pending_row(submission, &locale);
        Ok(Self {
            open: Request::Open(task, lang),
            rows: list.iter().map(waiting).collect(),
            locale,
            challenge,
            list,
            next: 0,
            checkers: Vec::new(),
            is_report_scheduled: false,
        })
    }

    fn send_report(&self) {
        let report = report::build_report(&self.challenge, self.rows.clone(), &self.locale);
        PAGE.send(&Ok(report));
    }
}

fn start_checker(shared: &Rc<RefCell<Coordinator>>) {
    let worker = port::spawn("checker");
    let mut coordinator = shared.borrow_mut();
    let id = coordinator.checkers.len();
    let shared = Rc::clone(shared);
    let client = Client::new(worker, move |response| {
        on_checker_response(&shared, id, response);
    });
    client.send(&coordinator.open);
    coordinator.checkers.push(Some(Checker { client, current: None }));
}

fn on_checker_response(
    shared: &Rc<RefCell<Coordinator>>,
    id: usize,
    response: Result<Option<Row>, port::Error>,
) {
    let mut coordinator = shared.borrow_mut();
    let Some(Checker { client, current }) = coordinator.checkers[id].take() else {
        return;
    };
    if !coordinator.is_report_scheduled {
        coordinator.is_report_scheduled = true;
        let shared = Rc::clone(shared);
        let send = move || {
            shared.borrow_mut().is_report_scheduled = false;
            shared.borrow().send_report();
        };
        Timeout::new(REPORT_INTERVAL_MS, send).forget();
    }
    match (response, current) {
        (Ok(row), _) => {
            if let Some((index, row)) = current.zip(row) {
                coordinator.rows[index] = row;
            }
            if let Some(submission) = coordinator.list.get(coordinator.next) {
                client.send(&Request::Check(submission.clone()));
                coordinator.checkers[id] =
                    Some(Checker { client, current: Some(coordinator.next) });
                coordinator.next += 1;
            }
        }
        (Err(_), Some(index)) => {
            let failed = LinkVerdict::Unchecked(Unchecked::Failed);
            coordinator.rows[index] =
                report::build_result_row(&coordinator.list[index], &failed, &coordinator.locale);
            drop(coordinator);
            start_checker(shared);
        }
        (Err(error), None) => port::report_failure(&error.to_string()),
    }
}
