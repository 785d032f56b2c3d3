//! A TCP proxy that simulates a slow network. Unlike the throttling of the browser's developer
//! tools, it is certain to apply to the requests of all workers.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, sleep_until};

const BITS_PER_SECOND: f64 = 10_000_000.0;
/// The round-trip time, which is added to each request.
const LATENCY: Duration = Duration::from_millis(40);
/// Concurrent responses take turns in pieces of this size.
const PIECE_BYTES: usize = 16 << 10;
/// How late a timer may fire without the link counting as idle.
const TIMER_SLACK: Duration = Duration::from_millis(5);

/// A running proxy. It stops accepting connections on drop.
pub(crate) struct SlowLink {
    address: SocketAddr,
    task: JoinHandle<()>,
}

impl SlowLink {
    /// Forwards a free port to `server`, which is given as `host:port`.
    pub(crate) async fn start(server: String) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?;
        let bandwidth = Arc::new(Bandwidth { busy_until: Mutex::new(Instant::now()) });
        let task = tokio::spawn(async move {
            while let Ok((browser, _)) = listener.accept().await {
                // Errors are ignored: a browser may close a connection at any time.
                tokio::spawn(forward(browser, server.clone(), Arc::clone(&bandwidth)));
            }
        });
        Ok(Self { address, task })
    }

    /// Returns the URL of the page behind this link.
    pub(crate) fn url(&self) -> String {
        format!("http://{}/", self.address)
    }
}

impl Drop for SlowLink {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// The download bandwidth, which all connections share.
struct Bandwidth {
    busy_until: Mutex<Instant>,
}

impl Bandwidth {
    /// Reserves the link for `bytes`, and returns when they will have arrived.
    async fn reserve(&self, bytes: usize) -> Instant {
        let mut busy_until = self.busy_until.lock().await;
        let start = (*busy_until).max(Instant::now() - TIMER_SLACK);
        *busy_until = start + Duration::from_secs_f64(bytes as f64 * 8.0 / BITS_PER_SECOND);
        *busy_until
    }
}

async fn forward(browser: TcpStream, server: String, bandwidth: Arc<Bandwidth>) -> Result<()> {
    let server = TcpStream::connect(server).await?;
    browser.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let (from_browser, to_browser) = browser.into_split();
    let (from_server, to_server) = server.into_split();
    tokio::try_join!(
        forward_requests(from_browser, to_server),
        forward_responses(from_server, to_browser, &bandwidth)
    )?;
    Ok(())
}

async fn forward_requests(mut from: OwnedReadHalf, mut to: OwnedWriteHalf) -> Result<()> {
    let mut piece = vec![0; PIECE_BYTES];
    while let length @ 1.. = from.read(&mut piece).await? {
        sleep(LATENCY).await;
        to.write_all(&piece[..length]).await?;
    }
    Ok(())
}

async fn forward_responses(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    bandwidth: &Bandwidth,
) -> Result<()> {
    let mut piece = vec![0; PIECE_BYTES];
    while let length @ 1.. = from.read(&mut piece).await? {
        sleep_until(bandwidth.reserve(length).await).await;
        to.write_all(&piece[..length]).await?;
    }
    Ok(())
}
