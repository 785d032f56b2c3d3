//! A small static file server for the built page, which records all requests.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use flate2::{Compression, write::GzEncoder};
use http_body_util::Full;
use hyper::{
    Method, Response, StatusCode, body::Incoming, header, server::conn::http1, service::service_fn,
};
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

/// An additional path at which the page is served.
pub const SUB_PATH: &str = "/course/unit-1/";

/// The path to which browsers report violations of a content security policy.
pub const CSP_REPORT_PATH: &str = "/policy-report";

/// Server configuration.
#[derive(Debug, Clone, Default)]
pub struct Hosting {
    /// A content security policy for all responses. Violations are sent to [`CSP_REPORT_PATH`].
    pub policy: Option<String>,
    /// Send `Access-Control-Allow-Origin: *` with every response.
    pub cors: bool,
    /// A script that runs before the page's own scripts. It is served as a separate file.
    pub prelude: Option<String>,
    /// Additional files by path. They take precedence over the built files.
    pub pages: BTreeMap<String, Vec<u8>>,
    /// Send `Cache-Control: max-age=600`, as static hosts do.
    pub cacheable: bool,
    /// Send `Age: 600` for paths that contain this text, so that the browser acts as if ten minutes
    /// had passed since the response.
    pub expired: Option<&'static str>,
    /// Serve this build instead of the one that the server was started with.
    pub dist: Option<PathBuf>,
    /// The files that cannot be downloaded, by their name without a directory.
    pub faults: BTreeMap<&'static str, FileFault>,
    /// Compress all responses with gzip, as static hosts do.
    pub gzip: bool,
    /// Close all connections without responding, to simulate a network outage.
    pub is_down: bool,
}

impl Hosting {
    /// The caching and CORS headers of GitHub Pages.
    #[must_use]
    pub fn github_pages() -> Self {
        Self { cacheable: true, cors: true, ..Self::default() }
    }
}

/// How the download of a file fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileFault {
    /// The server responds with 503.
    Unavailable,
    /// The server never responds.
    Stalled,
    /// The server sends only the first half.
    Truncated,
    /// The server sends the file as `text/plain`.
    WrongType,
}

/// A received request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request {
    /// The path, without the query string.
    pub path: String,
    /// The response status code.
    pub status: u16,
}

/// A running server. It stops on drop.
#[derive(Debug)]
pub struct Server {
    address: SocketAddr,
    site: Arc<Site>,
    task: JoinHandle<()>,
}

/// The state that a [`Server`] shares with its connections.
#[derive(Debug)]
struct Site {
    dist: PathBuf,
    hosting: Mutex<Arc<Hosting>>,
    requests: Mutex<Vec<Request>>,
    /// The compressed responses by path, so that compression does not count as load time.
    compressed: Mutex<BTreeMap<String, Bytes>>,
}

impl Server {
    /// Serves the directory `dist` on a free port, at `/` and at `/course/unit-1/`.
    ///
    /// # Errors
    ///
    /// Fails if no port is available or `dist` has no `index.html`.
    pub async fn start(dist: &Path, hosting: Hosting) -> Result<Self> {
        ensure!(
            dist.join("index.html").exists(),
            "no index.html in {}: build it with `cargo xtask build`",
            dist.display()
        );
        let (listener, address) = bind_unused_port().await?;
        let site = Arc::new(Site {
            dist: dist.to_owned(),
            hosting: Mutex::new(Arc::new(hosting)),
            requests: Mutex::default(),
            compressed: Mutex::default(),
        });
        let shared = Arc::clone(&site);
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                // Errors are ignored: a browser may close a connection at any time.
                tokio::spawn(Arc::clone(&shared).serve(stream));
            }
        });
        Ok(Self { address, site, task })
    }

    /// Replaces the configuration for subsequent requests.
    pub fn reconfigure(&self, hosting: Hosting) {
        *lock_ignoring_poison(&self.site.hosting) = Arc::new(hosting);
        lock_ignoring_poison(&self.site.compressed).clear();
    }

    /// Returns the URL of `path`, which must start with a slash.
    #[must_use]
    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// Returns the server's `host:port`.
    #[must_use]
    pub fn host(&self) -> String {
        self.address.to_string()
    }

    /// Returns all requests received so far.
    #[must_use]
    pub fn requests(&self) -> Vec<Request> {
        lock_ignoring_poison(&self.site.requests).clone()
    }
}

/// Binds a port that no earlier test has used, because a pooled browser retains the storage of
/// earlier origins.
async fn bind_unused_port() -> Result<(TcpListener, SocketAddr)> {
    static USED_PORTS: Mutex<BTreeSet<u16>> = Mutex::new(BTreeSet::new());
    loop {
        let listener = TcpListener::bind("127.0.0.1:0").await.context("no free port")?;
        let address = listener.local_addr().context("cannot get the local address")?;
        if lock_ignoring_poison(&USED_PORTS).insert(address.port()) {
            return Ok((listener, address));
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.task.abort();
    }
}

fn lock_ignoring_poison<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Site {
    async fn serve(self: Arc<Self>, stream: TcpStream) -> Result<()> {
        // Without `TCP_NODELAY`, the body is delayed until the browser acknowledges the headers.
        stream.set_nodelay(true)?;
        let service = service_fn(|request| self.respond(request));
        let connection = http1::Builder::new().serve_connection(TokioIo::new(stream), service);
        Ok(connection.await?)
    }

    /// Builds the response to a request. Returning an error closes the connection without a
    /// response.
    async fn respond(&self, request: hyper::Request<Incoming>) -> Result<Response<Full<Bytes>>> {
        let hosting = Arc::clone(&lock_ignoring_poison(&self.hosting));
        ensure!(!hosting.is_down, "the server is down");
        let path = request.uri().path();
        let fault = path.rsplit('/').next().and_then(|name| hosting.faults.get(name)).copied();
        let body = match *request.method() {
            _ if fault == Some(FileFault::Stalled) => std::future::pending().await,
            _ if fault == Some(FileFault::Unavailable) => Err(StatusCode::SERVICE_UNAVAILABLE),
            Method::GET | Method::HEAD => {
                self.read_file(&hosting, path).ok_or(StatusCode::NOT_FOUND)
            }
            _ => Err(StatusCode::METHOD_NOT_ALLOWED),
        };
        let (status, content_type, mut body) = match body {
            Ok(body) if fault == Some(FileFault::WrongType) => {
                (StatusCode::OK, "text/plain".to_owned(), body)
            }
            Ok(body) => (StatusCode::OK, content_type(path), body),
            Err(status) => (status, "text/plain".to_owned(), status.to_string().into()),
        };
        if fault == Some(FileFault::Truncated) {
            body.truncate(body.len() / 2);
        }
        lock_ignoring_poison(&self.requests)
            .push(Request { path: path.to_owned(), status: status.as_u16() });
        let caching = if hosting.cacheable { "max-age=600" } else { "no-store" };
        let mut response = Response::builder()
            .status(status)
            .header(header::CONTENT_TYPE, content_type)
            .header(header::CACHE_CONTROL, caching);
        if let Some(policy) = &hosting.policy {
            let policy = format!("{policy}; report-uri {CSP_REPORT_PATH}");
            response = response.header(header::CONTENT_SECURITY_POLICY, policy);
        }
        if hosting.expired.is_some_and(|part| path.contains(part)) {
            response = response.header(header::AGE, "600");
        }
        if hosting.cors {
            response = response.header(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*");
        }
        if hosting.gzip {
            let compressed = self.compress(path, &body)?;
            return Ok(response
                .header(header::CONTENT_ENCODING, "gzip")
                .body(compressed.into())?);
        }
        Ok(response.body(body.into())?)
    }

    fn compress(&self, path: &str, body: &[u8]) -> Result<Bytes> {
        let mut cache = lock_ignoring_poison(&self.compressed);
        if let Some(compressed) = cache.get(path) {
            return Ok(compressed.clone());
        }
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(body)?;
        let compressed = Bytes::from(encoder.finish()?);
        cache.insert(path.to_owned(), compressed.clone());
        Ok(compressed)
    }

    fn read_file(&self, hosting: &Hosting, path: &str) -> Option<Vec<u8>> {
        if let Some(page) = hosting.pages.get(path) {
            return Some(page.clone());
        }
        let file = path.strip_prefix(SUB_PATH).or(path.strip_prefix('/'))?;
        if file.split('/').any(|part| part == "..") {
            return None;
        }
        let index = if path.ends_with('/') { "index.html" } else { "" };
        let file = format!("{file}{index}");
        let dist = hosting.dist.as_ref().unwrap_or(&self.dist);
        let path = match file.rsplit('/').next() {
            // The page loads this test-only module when its URL has `?hooks=1`. A build of
            // another version must include its own copy, because the message format may differ.
            Some(name @ ("hooks.js" | "hooks_bg.wasm")) if !dist.join(&file).exists() => {
                super::repo_root().join(HOOKS_DIR).join(name)
            }
            _ => dist.join(&file),
        };
        let read = || std::fs::read(&path).ok();
        match (file.as_str(), &hosting.prelude) {
            (PRELUDE_FILE, Some(script)) => Some(script.clone().into_bytes()),
            ("index.html", Some(_)) => read().map(|page| inject_prelude(&page)),
            _ => read(),
        }
    }
}

const HOOKS_DIR: &str = "target/page/hooks";
const PRELUDE_FILE: &str = "e2e-prelude.js";

fn inject_prelude(page: &[u8]) -> Vec<u8> {
    let page = String::from_utf8_lossy(page);
    // Insert the script before the head's first element, so that it runs first.
    let tags = format!("<script src=\"./{PRELUDE_FILE}\"></script><meta");
    page.replacen("<meta", &tags, 1).into_bytes()
}

/// Returns the MIME type of `path`. Paths without an extension are HTML, and all text is UTF-8.
fn content_type(path: &str) -> String {
    let name = path.rsplit('/').next().unwrap_or_default();
    let extension = name.rsplit_once('.').map_or("html", |(_, end)| end);
    let mime = mime_guess::from_ext(extension).first_or_octet_stream();
    match mime.type_().as_str() {
        "text" => format!("{mime}; charset=utf-8"),
        _ => mime.to_string(),
    }
}
