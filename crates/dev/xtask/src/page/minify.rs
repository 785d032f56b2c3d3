//! Minifies the page, saving about 12 KB (Brotli) on the first visit. Trunk's minifier cannot be
//! used because it drops the quotes in `data-engine="…"`, which released pages search for
//! (`www/versions.js`).
//!
//! wasm-bindgen appends hashes to import and export names, and these compress poorly. They are
//! replaced with one hash for the whole program plus a counter, so a script still rejects a module
//! from another build.

use std::collections::BTreeSet;

use super::MODULE_SUFFIX;
use crate::files::{Files, hex_digest};

/// The length of a hash in a name, in hexadecimal digits.
const HASH_LEN: usize = 16;
/// The number of hash digits that are replaced by the counter.
const COUNTER_LEN: usize = 6;
/// The ID of the WebAssembly code section. All import and export names precede it.
const CODE_SECTION_ID: u8 = 10;
/// Size of the WebAssembly module header in bytes.
const HEADER_LEN: usize = 8;

/// Scripts loaded on every visit. Others, such as `embed.js`, are left readable.
const STARTUP_SCRIPTS: [&str; 3] = ["boot.js", "early.js", "worker.js"];

impl Files {
    /// Replaces the hashes in names shared by scripts and modules, and strips comments and
    /// indentation from the scripts and the page's styles.
    pub(super) fn minify(&mut self) {
        let modules = self.names().filter(|name| name.ends_with(MODULE_SUFFIX));
        let modules: Vec<String> = modules.map(str::to_owned).collect();
        for module in modules {
            let script = module.replace(MODULE_SUFFIX, ".js");
            let (Some(old_script), Some(old_module)) = (self.get(&script), self.get(&module))
            else {
                continue;
            };
            let (mut new_script, mut new_module) = (old_script.to_vec(), old_module.to_vec());
            let names = find_hashed_names(&new_script);
            let names_end = code_section_offset(&new_module);
            replace_hashes(&mut new_script, &names);
            replace_hashes(&mut new_module[..names_end], &names);
            self.add(&script, minify_script(&new_script));
            self.add(&module, new_module);
        }
        for name in STARTUP_SCRIPTS {
            if let Some(script) = self.get(name).map(minify_script) {
                self.add(name, script);
            }
        }
        if let Some(page) = self.get("index.html") {
            let page = minify_styles(&String::from_utf8_lossy(page));
            self.add("index.html", page.into_bytes());
        }
    }
}

/// Whether `text` ends in a separator followed by a hash.
fn has_hash_suffix(text: &[u8]) -> bool {
    let Some((rest, hash)) = text.split_last_chunk::<HASH_LEN>() else {
        return false;
    };
    let is_digit = |byte: &u8| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    (rest.ends_with(b"_") || rest.ends_with(b"_h")) && hash.iter().all(is_digit)
}

/// Returns the identifiers in `script` that contain a hash, without any suffix that follows the
/// hash.
fn find_hashed_names(script: &[u8]) -> BTreeSet<Vec<u8>> {
    let is_name_byte = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'$');
    let words = script.split(|byte| !is_name_byte(byte));
    let to_hash = |word: &[u8]| {
        let end = (HASH_LEN..=word.len()).find(|end| has_hash_suffix(&word[..*end]))?;
        Some(word[..end].to_vec())
    };
    words.filter_map(to_hash).collect()
}

/// Replaces the hash of each of `names` in `bytes` with a common prefix and a counter. The counter
/// distinguishes names that differ only in their hash. Names keep their length, so the module's
/// length fields stay valid.
fn replace_hashes(bytes: &mut [u8], names: &BTreeSet<Vec<u8>>) {
    let all: Vec<u8> = names.iter().flatten().copied().collect();
    let mut shared = hex_digest(&all);
    shared.truncate(HASH_LEN - COUNTER_LEN);
    for end in HASH_LEN..=bytes.len() {
        if !has_hash_suffix(&bytes[..end]) {
            continue;
        }
        let Some(name) = names.iter().find(|name| bytes[..end].ends_with(name)) else {
            continue;
        };
        let stem = &name[..name.len() - HASH_LEN];
        let has_same_stem = |other: &&Vec<u8>| other.len() == name.len() && other.starts_with(stem);
        let index = names.range(..name.clone()).filter(has_same_stem).count();
        bytes[end - HASH_LEN..end]
            .copy_from_slice(format!("{shared}{index:0COUNTER_LEN$}").as_bytes());
    }
}

/// Returns the offset of a module's code section.
fn code_section_offset(module: &[u8]) -> usize {
    let mut offset = HEADER_LEN;
    while let Some((kind, rest)) = module.get(offset..).and_then(<[u8]>::split_first) {
        if *kind == CODE_SECTION_ID {
            return offset;
        }
        // The section length is LEB128-encoded.
        let digits = rest.iter().take_while(|byte| **byte >= 0x80).count() + 1;
        let length = rest.iter().take(digits).rev();
        let length = length.fold(0, |sum, byte| (sum << 7) | usize::from(byte & 0x7f));
        offset += 1 + digits + length;
    }
    module.len()
}

/// Strips indentation and comment lines. Assumes that the script has no multiline strings.
fn minify_script(script: &[u8]) -> Vec<u8> {
    let script = String::from_utf8_lossy(script);
    let mut is_comment = false;
    let is_code = |line: &&str| {
        is_comment |= line.starts_with("/*");
        let is_code = !is_comment && !line.is_empty() && !line.starts_with("//");
        is_comment &= !line.ends_with("*/");
        is_code
    };
    let lines: Vec<&str> = script.lines().map(str::trim).filter(is_code).collect();
    lines.join("\n").into_bytes()
}

/// Minifies the page's inline styles. Assumes that no CSS string contains a comment delimiter or
/// any of `{};:,`.
fn minify_styles(page: &str) -> String {
    let mut parts = page.split("<style>");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (style, rest) = part.split_once("</style>").unwrap_or((part, ""));
        let mut pieces = style.split("/*");
        let first = pieces.next().unwrap_or_default();
        let after = pieces.filter_map(|piece| Some(piece.split_once("*/")?.1));
        let style: String = [first].into_iter().chain(after).collect();
        let lines = style.lines().map(str::trim).filter(|line| !line.is_empty());
        let mut style = lines.collect::<Vec<_>>().join(" ");
        for spaced in [" {", "{ ", " }", "} ", "; ", ": ", ", "] {
            style = style.replace(spaced, spaced.trim());
        }
        let style = style.replace(";}", "}");
        text += &format!("<style>{style}</style>{rest}");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = "__wbg_get_e659fcf7b0e32763: f, __wbg_get_0a59fcf7b0e32763: g, \
        wasm.invoke__hd1ed28a354836dde_9(1), '0a59fcf7b0e32763'";

    /// Builds a module whose import and code sections both contain `names`.
    fn build_module(names: &str) -> Vec<u8> {
        let mut module = b"\0asm\x01\0\0\0".to_vec();
        for kind in [2, CODE_SECTION_ID] {
            let length = names.len();
            module.extend([kind, (length & 0x7f) as u8 | 0x80, (length >> 7) as u8]);
            module.extend(names.bytes());
        }
        module
    }

    /// Returns the minified script and module as lossy UTF-8.
    fn minify_program(script: &str) -> [String; 2] {
        let mut files = Files::default();
        files.add("app.js", script.into());
        files.add("app_bg.wasm", build_module(script));
        files.minify();
        ["app.js", "app_bg.wasm"].map(|name| {
            let file = files.get(name).expect("file should exist");
            String::from_utf8_lossy(file).into_owned()
        })
    }

    #[test]
    fn replaces_name_hashes_with_counters() {
        let [script, module] = minify_program(SCRIPT);
        let shared = &script["__wbg_get_".len()..][..HASH_LEN - COUNTER_LEN];
        let expected = SCRIPT
            .replace("get_0a59fcf7b0e32763", &format!("get_{shared}000000"))
            .replace("get_e659fcf7b0e32763", &format!("get_{shared}000001"))
            .replace("hd1ed28a354836dde_9", &format!("h{shared}000000_9"));
        assert_eq!(script, expected);
        assert_eq!(module.matches(&script).count(), 1);
        assert!(module.ends_with(SCRIPT), "code must not change");
        let [other, _] = minify_program(&SCRIPT.replace("0a59", "0a58"));
        assert!(!other.contains(shared), "builds must not share a prefix");
    }

    #[test]
    fn strips_comments_and_indentation_from_styles() {
        let page =
            "<style>/* One. */\na :is(b, i) {\n  margin: 0 1px;\n}\n\n/* Two. */</style>\n <p>";
        let short = "<style>a :is(b,i){margin:0 1px}</style>\n <p>";
        assert_eq!(minify_styles(page), short);
    }

    #[test]
    fn strips_comments_and_indentation_from_scripts() {
        let script = b"// One.\n/**\n * Two.\n */\nif (a) {\n\n  /* Three. */\n  b('//');\n}\n";
        assert_eq!(minify_script(script), b"if (a) {\nb('//');\n}");
    }
}
