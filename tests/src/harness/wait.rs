//! Polling with a timeout.

use std::fmt::Display;
use std::future::Future;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

/// Default timeout for operations that normally take a second or two. It is generous because two
/// browsers share two cores.
pub const TIMEOUT: Duration = Duration::from_secs(20);

/// The first poll interval is short, because most conditions hold quickly.
const FIRST_POLL_INTERVAL: Duration = Duration::from_millis(10);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Calls `probe` until it returns a value.
///
/// # Errors
///
/// Fails if `timeout` elapses or the probe fails. In both cases, the error includes `description`.
pub async fn until<T, F, Fut>(
    description: impl Display,
    timeout: Duration,
    mut probe: F,
) -> Result<T>
where
    F: FnMut() -> Fut,
    Fut: Future<Output = Result<Option<T>>>,
{
    let started = Instant::now();
    let mut interval = FIRST_POLL_INTERVAL;
    loop {
        let found = probe().await.with_context(|| format!("while waiting until {description}"))?;
        if let Some(found) = found {
            return Ok(found);
        }
        if started.elapsed() > timeout {
            bail!("timed out after {timeout:?} waiting until {description}");
        }
        tokio::time::sleep(interval).await;
        interval = MAX_POLL_INTERVAL.min(interval * 2);
    }
}
