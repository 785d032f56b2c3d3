//! Polling with a timeout.

use std::fmt::Display;
use std::future::Future;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

/// Default timeout for operations that normally take a second or two. It is generous because two
/// browsers share two cores.
pub const TIMEOUT: Duration = Duration::from_secs(20);

/// Initial and maximum poll intervals. The initial one is short because most conditions hold
/// quickly.
const POLL_INTERVALS: (Duration, Duration) =
    (Duration::from_millis(10), Duration::from_millis(100));

/// Calls `probe` until it returns a value.
///
/// # Errors
///
/// Fails if `limit` elapses or the probe fails. In both cases, the error includes `what`.
pub async fn until<T, F, Fut>(what: impl Display, limit: Duration, mut probe: F) -> Result<T>
where
    F: FnMut() -> Fut,
    Fut: Future<Output = Result<Option<T>>>,
{
    let started = Instant::now();
    let (mut pause, longest) = POLL_INTERVALS;
    loop {
        let found = probe()
            .await
            .with_context(|| format!("while waiting until {what}"))?;
        if let Some(found) = found {
            return Ok(found);
        }
        if started.elapsed() > limit {
            bail!("waited {} s in vain until {what}", limit.as_secs());
        }
        tokio::time::sleep(pause).await;
        pause = longest.min(pause * 2);
    }
}
