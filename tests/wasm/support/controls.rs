//! Causes the browser's failures inside a worker, through `controls.js`. The worker handles these
//! calls in order with its other messages.

use std::{cell::RefCell, rc::Rc};

use gloo_events::EventListener;
use js_sys::{Array, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Worker};
use worker::js::new_object;

use super::{poll, wait_until};

/// The name of the error with which a transaction fails if browser storage is full. One that only
/// deletes rows still succeeds.
pub(crate) const QUOTA_ERROR: &str = "QuotaExceededError";
/// The name of the error with which a transaction fails after an I/O error.
pub(crate) const IO_ERROR: &str = "UnknownError";

pub(crate) struct Controls {
    worker: Worker,
    result: Rc<RefCell<Option<JsValue>>>,
    _listener: EventListener,
}

impl Controls {
    /// Call this before creating the worker's client, which must not see the results.
    pub(super) fn new(worker: &Worker) -> Self {
        let result = Rc::new(RefCell::new(None));
        let received = Rc::clone(&result);
        let listener = EventListener::new(worker, "message", move |event| {
            let data = event.unchecked_ref::<MessageEvent>().data();
            if Reflect::has(&data, &"result".into()) == Ok(true) {
                event.stop_immediate_propagation();
                received.replace(Reflect::get(&data, &"result".into()).ok());
            }
        });
        Self { worker: worker.clone(), result, _listener: listener }
    }

    async fn call(&self, control: &str, argument: JsValue) -> JsValue {
        let message = new_object(&[("control", control.into()), ("argument", argument)]);
        self.worker.post_message(&message).expect("the message can be sent");
        poll(control, async || self.result.take().ok_or(())).await
    }

    pub(crate) async fn wait_for_earlier_messages(&self) {
        self.call("ping", JsValue::NULL).await;
    }

    /// Waits until the worker has begun a transaction.
    pub(crate) async fn wait_for_transaction(&self) {
        let has_begun = async || self.call("hasBegunTransaction", JsValue::NULL).await.is_truthy();
        wait_until("transaction", has_begun).await;
    }

    /// Checks that the worker has written, and that it asked for a flush every time.
    pub(crate) async fn assert_writes_are_flushed(&self) {
        assert_eq!(self.call("listDurabilities", JsValue::NULL).await, "strict");
    }

    /// Closes the worker's connections to IndexedDB, as the browser does when it deletes a site's
    /// data.
    pub(crate) async fn close_connections(&self) {
        self.call("closeConnections", JsValue::NULL).await;
    }

    /// Aborts every write with `error`, after its requests have succeeded.
    pub(crate) async fn fail_writes(&self, error: &str) {
        self.fail_transactions("readwrite", 0, error).await;
    }

    /// Lets one more read-write transaction commit, and aborts the later ones.
    pub(crate) async fn allow_one_write(&self) {
        self.fail_transactions("readwrite", 1, IO_ERROR).await;
    }

    /// Aborts every read-only transaction, and no longer the writes.
    pub(crate) async fn fail_reads(&self) {
        self.fail_transactions("readonly", 0, IO_ERROR).await;
    }

    async fn fail_transactions(&self, mode: &str, skip: u32, error: &str) {
        let failure = [("mode", mode.into()), ("skip", skip.into()), ("error", error.into())];
        self.call("failTransactions", new_object(&failure).into()).await;
    }

    pub(crate) async fn stop_failing(&self) {
        self.call("failTransactions", JsValue::NULL).await;
    }

    /// From now on, a new timer fires only in [`Controls::fire_timers`].
    pub(crate) async fn hold_timers(&self) {
        self.call("holdTimers", JsValue::NULL).await;
    }

    /// Returns the delays of the timers that are being held, in milliseconds.
    pub(crate) async fn held_timers(&self) -> Vec<f64> {
        let delays = Array::from(&self.call("listTimers", JsValue::NULL).await);
        delays.iter().filter_map(|delay| delay.as_f64()).collect()
    }

    /// Waits until the worker has set a timer, and returns its delay in milliseconds.
    pub(crate) async fn wait_for_timer(&self) -> f64 {
        poll("timer", async || self.held_timers().await.pop().ok_or(())).await
    }

    /// Waits until the worker has set a timer, and then fires all of them.
    pub(crate) async fn fire_timers(&self) {
        self.wait_for_timer().await;
        self.call("fireTimers", JsValue::NULL).await;
    }
}
