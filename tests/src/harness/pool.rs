//! A pool of browsers that are reused across tests, because starting Firefox takes more CPU time
//! than most tests do.
//!
//! Each test has its own server and therefore its own origin, so storage is isolated between tests.

use std::future::{Future, poll_fn};
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};

use anyhow::Result;
use tokio::runtime::Runtime;

use super::browser::Session;

/// Browsers that are not in use.
static IDLE_SESSIONS: Mutex<Vec<Arc<Session>>> = Mutex::new(Vec::new());
/// Number of tests that have not started yet.
static WAITING_TESTS: AtomicUsize = AtomicUsize::new(0);
/// The Tokio runtime for browser connections, which must outlive each test's own runtime.
static RUNTIME: LazyLock<Runtime> =
    LazyLock::new(|| Runtime::new().expect("failed to create the Tokio runtime"));

/// A guard that counts a test as waiting to start.
#[derive(Debug)]
pub(crate) struct WaitingGuard;

impl WaitingGuard {
    pub(crate) fn new() -> Self {
        WAITING_TESTS.fetch_add(1, Ordering::SeqCst);
        Self
    }
}

impl Drop for WaitingGuard {
    fn drop(&mut self) {
        WAITING_TESTS.fetch_sub(1, Ordering::SeqCst);
    }
}

/// Polls `future` in the shared runtime's context, so its connections and timers outlive the test.
pub(crate) async fn in_shared_runtime<F: Future>(future: F) -> F::Output {
    let mut future = pin!(future);
    poll_fn(|context| {
        let _entered = RUNTIME.enter();
        future.as_mut().poll(context)
    })
    .await
}

/// Takes an idle browser with a blank tab from the pool.
pub(crate) fn take(is_low_cpu: bool) -> Option<Arc<Session>> {
    let mut idle = idle_sessions();
    let found = idle.iter().position(|session| session.is_low_cpu == is_low_cpu)?;
    Some(idle.swap_remove(found))
}

/// Resets a browser and returns it to the pool.
pub(crate) async fn release(session: &Arc<Session>) -> Result<()> {
    session.reset().await?;
    idle_sessions().push(Arc::clone(session));
    Ok(())
}

/// Shuts down all idle browsers if no tests are waiting to start.
pub(crate) async fn shut_down_if_unused() {
    if WAITING_TESTS.load(Ordering::SeqCst) == 0 {
        shut_down_idle(|_| true).await;
    }
}

/// Shuts down the idle browsers that match `predicate`.
pub(crate) async fn shut_down_idle(predicate: impl Fn(&Session) -> bool) {
    let sessions: Vec<Arc<Session>> =
        idle_sessions().extract_if(.., |session| predicate(session)).collect();
    for session in sessions {
        session.shut_down().await;
    }
}

fn idle_sessions() -> MutexGuard<'static, Vec<Arc<Session>>> {
    IDLE_SESSIONS.lock().unwrap_or_else(PoisonError::into_inner)
}
