//! A small static file server for the built page, which records all requests.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, Result};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

/// The second path at which every server serves the page.
pub const SUB_PATH: &str = "/course/unit-1/";

/// The path to which browsers report violations of a content security policy.
pub const REPORTS: &str = "/policy-report";

/// How the page is hosted.
#[derive(Debug, Clone, Default)]
pub struct Hosting {
    /// The content security policy in every answer. Browsers report violations to [`REPORTS`].
    pub policy: Option<String>,
    /// Allow pages of every origin to read every answer.
    pub cors: bool,
    /// A script that runs before the page's own ones. It is served as a separate file.
    pub prelude: Option<String>,
    /// Additional files, by path. They replace those of the page.
    pub pages: BTreeMap<String, Vec<u8>>,
    /// Allow browsers to use each file again for ten minutes without asking, as static hosts do.
    pub copies: bool,
    /// Allow copies, but no use of them without asking. Only a service worker helps without a
    /// network then.
    pub always_asks: bool,
    /// Close all connections without an answer, as if there were no network.
    pub is_down: bool,
}

/// A received request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request {
    /// The path without its query.
    pub path: String,
    /// The status of the answer.
    pub status: u16,
}

/// A running server, which ends when this is dropped.
#[derive(Debug)]
pub struct Server {
    address: SocketAddr,
    hosting: Current,
    requests: Arc<Mutex<Vec<Request>>>,
    task: JoinHandle<()>,
}

/// How the page is hosted now.
type Current = Arc<Mutex<Arc<Hosting>>>;

struct Shared {
    dist: PathBuf,
    hosting: Current,
    requests: Arc<Mutex<Vec<Request>>>,
}

struct Answer {
    status: u16,
    mime: &'static str,
    body: Vec<u8>,
}

impl Server {
    /// Serves the folder `dist` on a free port, at `/` and at `/course/unit-1/`.
    ///
    /// # Errors
    ///
    /// If there is no free port, or no page in `dist`.
    pub async fn start(dist: &Path, hosting: Hosting) -> Result<Self> {
        anyhow::ensure!(
            dist.join("index.html").exists(),
            "there is no page in {}: build it with `cargo xtask build`",
            dist.display()
        );
        let (listener, address) = fresh_origin().await?;
        let requests = Arc::new(Mutex::new(Vec::new()));
        let hosting = Arc::new(Mutex::new(Arc::new(hosting)));
        let shared = Shared {
            dist: dist.to_owned(),
            hosting: Arc::clone(&hosting),
            requests: Arc::clone(&requests),
        };
        let shared = Arc::new(shared);
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let shared = Arc::clone(&shared);
                // A browser may close the connection in the middle of an answer. This is no error
                // of ours.
                tokio::spawn(async move { drop(converse(stream, &shared).await) });
            }
        });
        Ok(Self {
            address,
            hosting,
            requests,
            task,
        })
    }

    /// Hosts the page in another way from now on.
    pub fn change(&self, hosting: Hosting) {
        *self.hosting.lock().unwrap_or_else(PoisonError::into_inner) = Arc::new(hosting);
    }

    /// The address of `path`, which starts with a slash.
    #[must_use]
    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// Host and port.
    #[must_use]
    pub fn host(&self) -> String {
        self.address.to_string()
    }

    /// All requests so far.
    #[must_use]
    pub fn requests(&self) -> Vec<Request> {
        self.requests
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }
}

/// A free port that no earlier test had. A browser that serves several tests keeps the storage of
/// their origins.
async fn fresh_origin() -> Result<(TcpListener, SocketAddr)> {
    static TAKEN: Mutex<BTreeSet<u16>> = Mutex::new(BTreeSet::new());
    loop {
        let listener = TcpListener::bind("127.0.0.1:0")
            .await
            .context("no free port")?;
        let address = listener.local_addr().context("no address")?;
        let mut taken = TAKEN.lock().unwrap_or_else(PoisonError::into_inner);
        if taken.insert(address.port()) {
            return Ok((listener, address));
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Answers the requests on one connection, one after the other.
async fn converse(stream: TcpStream, shared: &Shared) -> Result<()> {
    // Otherwise a body waits until the browser has acknowledged its head.
    stream.set_nodelay(true)?;
    let (reader, mut writer) = stream.into_split();
    let mut reader = BufReader::new(reader);
    loop {
        let mut line = String::new();
        if reader.read_line(&mut line).await? == 0 {
            return Ok(());
        }
        let mut words = line.split_whitespace();
        let (method, target) = (words.next().unwrap_or(""), words.next().unwrap_or("/"));
        let (method, target) = (method.to_owned(), target.to_owned());
        let length = read_headers(&mut reader).await?;
        let mut ignored = vec![0; length];
        reader.read_exact(&mut ignored).await?;
        let path = target.split(['?', '#']).next().unwrap_or("/").to_owned();
        let hosting = shared.hosting();
        if hosting.is_down {
            return Ok(());
        }
        let answer = match method.as_str() {
            "GET" | "HEAD" => shared.answer(&hosting, &path),
            _ => Answer {
                status: 405,
                mime: "text/plain",
                body: Vec::new(),
            },
        };
        shared.note(Request {
            path,
            status: answer.status,
        });
        writer.write_all(head(&hosting, &answer).as_bytes()).await?;
        if method != "HEAD" {
            writer.write_all(&answer.body).await?;
        }
        writer.flush().await?;
    }
}

/// Reads up to the empty line. Returns the length of the body after it.
async fn read_headers(reader: &mut BufReader<tokio::net::tcp::OwnedReadHalf>) -> Result<usize> {
    let mut length = 0;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).await?;
        let Some((name, value)) = line.trim_end().split_once(':') else {
            return Ok(length);
        };
        if name.eq_ignore_ascii_case("content-length") {
            length = value.trim().parse().context("a bad content-length")?;
        }
    }
}

/// The headers of an answer.
fn head(hosting: &Hosting, answer: &Answer) -> String {
    let Answer { status, mime, body } = answer;
    let phrase = if *status == 200 { "OK" } else { "No" };
    let mut head = format!(
        "HTTP/1.1 {status} {phrase}\r\nContent-Type: {mime}\r\nContent-Length: {}\r\n",
        body.len()
    );
    let caching = match (hosting.always_asks, hosting.copies) {
        (true, _) => "no-cache",
        (false, true) => "max-age=600",
        (false, false) => "no-store",
    };
    head.push_str(&format!("Cache-Control: {caching}\r\n"));
    if let Some(policy) = &hosting.policy {
        let policy = format!("{policy}; report-uri {REPORTS}");
        head.push_str(&format!("Content-Security-Policy: {policy}\r\n"));
    }
    if hosting.cors {
        head.push_str("Access-Control-Allow-Origin: *\r\n");
    }
    head.push_str("\r\n");
    head
}

impl Shared {
    fn note(&self, request: Request) {
        self.requests
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(request);
    }

    fn hosting(&self) -> Arc<Hosting> {
        Arc::clone(&self.hosting.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn answer(&self, hosting: &Hosting, path: &str) -> Answer {
        if let Some(page) = hosting.pages.get(path) {
            let path = Path::new(path);
            return Answer {
                status: 200,
                mime: path.extension().map_or(HTML, |_| mime(path)),
                body: page.clone(),
            };
        }
        let inside = path
            .strip_prefix(SUB_PATH)
            .or_else(|| path.strip_prefix('/'));
        let missing = Answer {
            status: 404,
            mime: "text/plain",
            body: b"not here\n".to_vec(),
        };
        let Some(inside) = inside else { return missing };
        if inside.split('/').any(|part| part == "..") {
            return missing;
        }
        if let (PRELUDE, Some(script)) = (inside, &hosting.prelude) {
            return Answer {
                status: 200,
                mime: JAVASCRIPT,
                body: script.clone().into_bytes(),
            };
        }
        let is_folder = inside.is_empty() || inside.ends_with('/');
        let inside = format!("{inside}{}", if is_folder { "index.html" } else { "" });
        let file = self.dist.join(&inside);
        let Ok(mut body) = std::fs::read(&file) else {
            return missing;
        };
        if inside == "index.html" && hosting.prelude.is_some() {
            body = with_prelude(&body);
        }
        Answer {
            status: 200,
            mime: mime(&file),
            body,
        }
    }
}

const HTML: &str = "text/html; charset=utf-8";
const JAVASCRIPT: &str = "text/javascript; charset=utf-8";
const PRELUDE: &str = "e2e-prelude.js";

fn with_prelude(page: &[u8]) -> Vec<u8> {
    let page = String::from_utf8_lossy(page);
    let tag = format!("<head><script src=\"./{PRELUDE}\"></script>");
    page.replacen("<head>", &tag, 1).into_bytes()
}

fn mime(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => HTML,
        Some("js" | "mjs") => JAVASCRIPT,
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("json") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("ico") => "image/x-icon",
        Some("woff2") => "font/woff2",
        Some("ftl" | "txt" | "toml") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}
