//! Web Locks that grant exclusive access to a cluster and its disks.
//!
//! A worker terminated during a long task can keep running for a while (up to 2 s in Chromium), but
//! it holds its locks until it actually exits. A new worker that waits for the lock therefore never
//! overlaps with the old one.

use std::{cell::Cell, rc::Rc};

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use wasm_bindgen_futures::{JsFuture, spawn_local};

use crate::js::{self, LockManager};

/// How to request a lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LockMode {
    /// Wait indefinitely.
    Wait,
    /// Wait up to this many milliseconds.
    WaitFor(u32),
    /// Do not wait if the lock is held.
    IfFree,
    /// Steal the lock from its current holder.
    Steal,
}

/// Web Locks are unavailable in this context.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("Web Locks: {reason}")]
pub struct LockError {
    /// The browser's error.
    pub reason: String,
}

/// A held lock. Dropping it releases the lock.
#[derive(Debug)]
pub struct Lock {
    release: Function,
    is_held: Rc<Cell<bool>>,
}

impl Drop for Lock {
    fn drop(&mut self) {
        self.is_held.set(false);
        // The result can be ignored, because resolving a promise never throws.
        let _ = self.release.call0(&JsValue::UNDEFINED);
    }
}

/// Requests a lock. Returns `None` if it was not available under the conditions of `mode`. Calls
/// `on_stolen` if another tab steals the lock later.
///
/// # Errors
///
/// Returns [`LockError`] if Web Locks are unsupported or denied, as in an opaque origin.
pub async fn acquire(
    name: &str,
    mode: LockMode,
    on_stolen: impl FnOnce() + 'static,
) -> Result<Option<Lock>, LockError> {
    let to_lock_error = |error: &JsValue| LockError { reason: js::error_message(error) };
    let manager = lock_manager()?;
    let held = Deferred::new();
    let granted = Deferred::new();
    let is_held = Rc::new(Cell::new(false));
    let has_lock = Rc::clone(&is_held);
    let callback = Closure::once_into_js(move |lock: JsValue| -> JsValue {
        has_lock.set(!lock.is_null());
        let _ = granted.resolve.call1(&JsValue::UNDEFINED, &JsValue::from_bool(has_lock.get()));
        if has_lock.get() { held.promise.into() } else { JsValue::UNDEFINED }
    });
    let ended = manager
        .request(name, &build_request_options(mode), callback.unchecked_ref())
        .map_err(|error| to_lock_error(&error))?;
    handle_lock_rejection(ended, granted.reject, Rc::clone(&is_held), on_stolen);
    match JsFuture::from(granted.promise).await {
        Ok(is_granted) if is_granted.is_truthy() => {
            Ok(Some(Lock { release: held.resolve, is_held }))
        }
        Ok(_) => Ok(None),
        Err(error) if is_timeout(mode, &error) => Ok(None),
        Err(error) => Err(to_lock_error(&error)),
    }
}

fn lock_manager() -> Result<LockManager, LockError> {
    let get = |target: &JsValue, name: &str| {
        Reflect::get(target, &JsValue::from_str(name))
            .map_err(|error| LockError { reason: js::error_message(&error) })
    };
    let manager = get(&get(&js_sys::global(), "navigator")?, "locks")?;
    if manager.is_object() {
        Ok(manager.unchecked_into())
    } else {
        Err(LockError { reason: "not available in this browser or on this page".to_owned() })
    }
}

fn build_request_options(mode: LockMode) -> js_sys::Object {
    match mode {
        LockMode::Wait => js::new_object(&[]),
        LockMode::WaitFor(ms) => {
            let signal = web_sys::AbortSignal::timeout_with_u32(ms);
            js::new_object(&[("signal", signal.into())])
        }
        LockMode::IfFree => js::new_object(&[("ifAvailable", JsValue::TRUE)]),
        LockMode::Steal => js::new_object(&[("steal", JsValue::TRUE)]),
    }
}

fn is_timeout(mode: LockMode, error: &JsValue) -> bool {
    let name = js::error_name(error);
    matches!(mode, LockMode::WaitFor(_))
        && matches!(name.as_deref(), Some("TimeoutError" | "AbortError"))
}

/// A promise with the functions that settle it.
struct Deferred {
    promise: Promise,
    resolve: Function,
    reject: Function,
}

impl Deferred {
    fn new() -> Self {
        let mut functions = None;
        let promise = Promise::new(&mut |resolve, reject| functions = Some((resolve, reject)));
        let (resolve, reject) = functions.expect("the executor runs synchronously");
        Self { promise, resolve, reject }
    }
}

/// Handles a rejected lock request: either it was never granted, or the lock was later stolen.
fn handle_lock_rejection(
    ended: Promise,
    deny: Function,
    is_held: Rc<Cell<bool>>,
    on_stolen: impl FnOnce() + 'static,
) {
    spawn_local(async move {
        if let Err(error) = JsFuture::from(ended).await {
            // Fail the pending `acquire` call. This has no effect if the lock was already granted.
            let _ = deny.call1(&JsValue::UNDEFINED, &error);
            if is_held.get() && js::error_name(&error).as_deref() == Some("AbortError") {
                on_stolen();
            }
        }
    });
}
