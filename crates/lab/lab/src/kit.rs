//! The connection to `raftkit.go -watch`, which serves each new build from the student's machine.

use std::num::NonZeroU16;

use serde::Deserialize;
use serde_json::json;

/// Length of the token in hexadecimal digits.
const TOKEN_LEN: usize = 32;
/// The start of `raftkit.go`.
const KIT_HEADER: &[u8] = b"// Raftkit ";

/// The link that the kit prints. Anyone can write such a link, so it has no host and no path: it
/// can only name a port on the loopback interface.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KitLink {
    port: NonZeroU16,
    token: String,
}

impl KitLink {
    /// Parses the URL fragment `#kit=PORT-TOKEN`.
    #[must_use]
    pub fn parse(fragment: &str) -> Option<Self> {
        let (port, token) = fragment.strip_prefix("#kit=")?.split_once('-')?;
        if token.len() != TOKEN_LEN || !token.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return None;
        }
        Some(Self { port: port.parse().ok()?, token: token.to_owned() })
    }

    /// The URL of the [`KitStatus`]. The kit delays its response while its version is `after`.
    #[must_use]
    pub fn status_url(&self, after: u64) -> String {
        format!("http://127.0.0.1:{}/raftkit/status?after={after}", self.port)
    }

    /// The URL of the latest program.
    #[must_use]
    pub fn program_url(&self) -> String {
        format!("http://127.0.0.1:{}/raftkit/program", self.port)
    }

    /// The options of `fetch`, as JSON. The header forces a CORS preflight, so another local
    /// service receives no request unless it consents. A redirect could leave the machine.
    #[must_use]
    pub fn fetch_options(&self) -> String {
        let options = json!({
            "headers": { "Authorization": format!("Bearer {}", self.token) },
            "redirect": "error",
            "credentials": "omit",
            "cache": "no-store",
        });
        options.to_string()
    }
}

/// The state of the kit's builds.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct KitStatus {
    /// Increases with each change.
    pub version: u64,
    /// Whether a build is in progress.
    #[serde(rename = "building")]
    pub is_building: bool,
    /// Why the latest build failed.
    pub error: Option<String>,
    /// The latest successful build.
    pub program: Option<KitProgram>,
}

/// A program that the kit has built.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct KitProgram {
    /// A hash of the sources.
    pub id: String,
    /// The file name.
    pub name: String,
    /// The time of the build, for example `23:41`.
    pub time: String,
}

impl KitStatus {
    /// Parses the response to [`KitLink::status_url`].
    #[must_use]
    pub fn read(json: &[u8]) -> Option<Self> {
        serde_json::from_slice(json).ok()
    }
}

/// Adds the page's URL to `raftkit.go`, which needs it for the link and to reject other
/// websites. Returns `None` if `kit` is another file, such as an error page.
#[must_use]
pub fn kit_for_page(kit: &[u8], page_url: &str) -> Option<Vec<u8>> {
    // A JSON string is also a Go string literal.
    let setting = format!("\nfunc init() {{ pageURL = {} }}\n", json!(page_url));
    kit.starts_with(KIT_HEADER).then(|| [kit, setting.as_bytes()].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOKEN: &str = "0123456789abcdef0123456789abcdef";

    #[test]
    fn link_reaches_only_loopback() {
        let link = KitLink::parse(&format!("#kit=4000-{TOKEN}")).expect("link should parse");
        assert_eq!(link.program_url(), "http://127.0.0.1:4000/raftkit/program");
        assert!(link.fetch_options().contains(r#""redirect":"error""#));
        for port in ["", "0", "65536", "80@evil.example", "80/admin?", "a.b:80"] {
            assert_eq!(KitLink::parse(&format!("#kit={port}-{TOKEN}")), None);
        }
        for token in ["", &TOKEN[1..], &TOKEN.replace('a', "\n")] {
            assert_eq!(KitLink::parse(&format!("#kit=4000-{token}")), None);
        }
    }

    #[test]
    fn status_may_lack_error_and_program() {
        let status = KitStatus::read(br#"{"version":7,"building":true}"#);
        assert!(status.is_some_and(|status| status.is_building && status.program.is_none()));
        assert_eq!(KitStatus::read(b"<html>"), None);
    }

    #[test]
    fn downloaded_kit_names_its_page() {
        let kit = include_bytes!("../../raftkit/builder/main.go");
        let kit = kit_for_page(kit, "https://a.example/\"/").expect("this is the kit");
        assert!(kit.ends_with(b"pageURL = \"https://a.example/\\\"/\" }\n"));
        assert_eq!(kit_for_page(b"<html>", "https://a.example/"), None);
    }
}
