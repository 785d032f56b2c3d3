//! Serves the files of a built page to browsers on this machine.
//!
//! During a build, requests for the page wait for its end. After a failed build the page shows the
//! compiler's message. A page that is already open still gets its files.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Condvar, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use super::Files;

/// How long a browser may take to send a request, and to accept an answer.
const PATIENCE: Duration = Duration::from_secs(30);
/// The longest request that is read, in bytes.
const REQUEST_MAX: u64 = 64 * 1024;

/// The content of the server.
#[derive(Debug, Default)]
pub(crate) struct Site {
    now: Mutex<Now>,
    changed: Condvar,
    /// Headers of every answer.
    headers: BTreeMap<String, String>,
}

#[derive(Debug, Default)]
struct Now {
    files: Files,
    building: bool,
    /// The compiler's output if the last build failed.
    failure: Option<String>,
}

/// An answer to a browser.
#[derive(Debug, PartialEq, Eq)]
struct Answer {
    status: &'static str,
    kind: &'static str,
    body: Vec<u8>,
}

impl Site {
    /// A site with these files.
    pub(crate) fn new(files: Files, headers: BTreeMap<String, String>) -> Self {
        let now = Now {
            files,
            ..Now::default()
        };
        let now = Mutex::new(now);
        let changed = Condvar::new();
        Self {
            now,
            changed,
            headers,
        }
    }

    /// Makes requests for the page wait.
    pub(crate) fn begin_build(&self) {
        self.change(|now| now.building = true);
    }

    /// Serves the new page, or the compiler's message.
    pub(crate) fn end_build(&self, result: Result<Files, String>) {
        self.change(|now| {
            now.building = false;
            match result {
                Ok(files) => {
                    now.files = files;
                    now.failure = None;
                }
                Err(failure) => now.failure = Some(failure),
            }
        });
    }

    /// Answers each connection in its own thread, and never returns.
    pub(crate) fn serve(&self, listener: &TcpListener) {
        thread::scope(|scope| {
            for stream in listener.incoming().flatten() {
                // If the browser closes the connection early, there is no one to answer.
                scope.spawn(move || self.talk(&stream));
            }
        });
    }

    fn change(&self, change: impl FnOnce(&mut Now)) {
        change(&mut self.now.lock().unwrap_or_else(PoisonError::into_inner));
        self.changed.notify_all();
    }

    fn talk(&self, stream: &TcpStream) -> std::io::Result<()> {
        stream.set_read_timeout(Some(PATIENCE))?;
        stream.set_write_timeout(Some(PATIENCE))?;
        let mut lines = BufReader::new(stream.take(REQUEST_MAX)).lines();
        let request = lines.next().unwrap_or_else(|| Ok(String::new()))?;
        // A browser sends all of its headers before it reads.
        while lines
            .next()
            .transpose()?
            .is_some_and(|line| !line.is_empty())
        {}
        let mut words = request.split(' ');
        let (method, target) = (words.next(), words.next().unwrap_or_default());
        let answer = match method {
            Some("GET" | "HEAD") => self.answer(target),
            _ => Answer::text("405 Method Not Allowed", "only GET and HEAD"),
        };
        let mut head = format!(
            "HTTP/1.1 {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: close\r\n",
            answer.status,
            answer.kind,
            answer.body.len()
        );
        for (name, value) in &self.headers {
            head += &format!("{name}: {value}\r\n");
        }
        let mut stream = stream;
        stream.write_all((head + "\r\n").as_bytes())?;
        if method == Some("GET") {
            stream.write_all(&answer.body)?;
        }
        stream.flush()
    }

    /// The file that a request names. Only files of the page can be requested, whatever is on the
    /// disk.
    fn answer(&self, target: &str) -> Answer {
        let path = target.split(['?', '#']).next().unwrap_or_default();
        let mut name = path.trim_start_matches('/').to_owned();
        if name.is_empty() || name.ends_with('/') {
            name += "index.html";
        }
        let mut now = self.now.lock().unwrap_or_else(PoisonError::into_inner);
        if name == "index.html" {
            while now.building {
                now = self
                    .changed
                    .wait(now)
                    .unwrap_or_else(PoisonError::into_inner);
            }
            if let Some(failure) = &now.failure {
                return Answer::text("500 Internal Server Error", failure);
            }
        }
        match now.files.get(&name) {
            Some(bytes) => Answer {
                status: "200 OK",
                kind: kind(&name),
                body: bytes.to_vec(),
            },
            None => Answer::text("404 Not Found", "there is no such file"),
        }
    }
}

impl Answer {
    fn text(status: &'static str, text: &str) -> Self {
        Self {
            status,
            kind: "text/plain; charset=utf-8",
            body: text.as_bytes().to_vec(),
        }
    }
}

/// The MIME type of a file, by its extension.
fn kind(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, ending)| ending) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("json") => "application/json",
        Some("png") => "image/png",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;
    use std::sync::Arc;

    use super::*;

    fn site() -> Site {
        let mut files = Files::default();
        for name in ["index.html", "app_bg.wasm", "examples/course.html"] {
            files.add(name, name.as_bytes().to_vec());
        }
        let headers = [("X-Policy".to_owned(), "strict".to_owned())];
        Site::new(files, headers.into())
    }

    #[test]
    fn each_file_has_its_type_and_nothing_else_is_there() {
        let site = site();
        let found = |target| {
            let answer = site.answer(target);
            (&answer.status[..3] == "200").then_some(answer.kind)
        };
        assert_eq!(found("/"), Some("text/html; charset=utf-8"));
        assert_eq!(found("/?stores=5&a=/b"), found("/"));
        assert_eq!(found("/app_bg.wasm"), Some("application/wasm"));
        assert_eq!(found("/examples/course.html"), found("/"));
        for target in [
            "/none",
            "/../Cargo.toml",
            "/examples/../../Cargo.toml",
            "//etc/passwd",
        ] {
            assert_eq!(found(target), None, "{target}");
        }
    }

    #[test]
    fn after_a_failed_build_the_page_is_the_message_and_never_the_old_page() {
        let site = site();
        site.end_build(Err("error: a typo".to_owned()));
        let answer = site.answer("/");
        assert_eq!(&answer.status[..3], "500");
        assert_eq!(answer.body, b"error: a typo");
        // An open page can still start its workers.
        assert_eq!(site.answer("/app_bg.wasm").status, "200 OK");
        site.end_build(Ok(Files::default()));
        assert_eq!(&site.answer("/").status[..3], "404");
    }

    #[test]
    fn who_asks_during_a_build_gets_the_new_page() {
        let site = Arc::new(site());
        site.begin_build();
        let asked = {
            let site = Arc::clone(&site);
            thread::spawn(move || site.answer("/").body)
        };
        let mut files = Files::default();
        files.add("index.html", b"new".to_vec());
        site.end_build(Ok(files));
        assert_eq!(asked.join().expect("an answer"), b"new");
    }

    #[test]
    fn an_answer_has_the_headers_of_the_description() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let address = listener.local_addr().expect("an address");
        thread::spawn(move || site().serve(&listener));
        let mut stream = TcpStream::connect(address).expect("it listens");
        stream
            .write_all(b"GET /index.html HTTP/1.1\r\nHost: a\r\n\r\n")
            .expect("it reads");
        let mut text = String::new();
        stream
            .read_to_string(&mut text)
            .expect("it answers and closes");
        assert!(text.starts_with("HTTP/1.1 200 OK\r\n"), "{text}");
        assert!(text.contains("\r\nX-Policy: strict\r\n"), "{text}");
        assert!(text.ends_with("\r\n\r\nindex.html"), "{text}");
    }
}
