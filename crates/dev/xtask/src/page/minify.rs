//! Minifies the page's scripts, styles and import names. Trunk's minifier cannot be used because it
//! drops the quotes in `data-engine="…"`, which released pages search for (`www/versions.js`).

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use wasmparser::{BinaryReader, TypeRef};

use super::sections::{self, IMPORT_SECTION_ID};
use super::{INDEX_HTML, MODULE_SUFFIX};
use crate::files::{Files, hex_digest};

/// The length of the hash that identifies a program's bindings, in hexadecimal digits.
const HASH_LEN: usize = 10;

/// Scripts loaded on every visit. Others, such as `embed.js`, are left readable.
const STARTUP_SCRIPTS: [&str; 3] = ["boot.js", "early.js", "worker.js"];

impl Files {
    /// Shortens the names of imports, and strips comments and indentation from the scripts and the
    /// page's styles.
    pub(super) fn minify(&mut self) -> Result<()> {
        let modules = self.names().filter(|name| name.ends_with(MODULE_SUFFIX));
        let modules: Vec<String> = modules.map(str::to_owned).collect();
        for module in modules {
            let script = module.replace(MODULE_SUFFIX, ".js");
            let (Some(old_script), Some(old_module)) = (self.get(&script), self.get(&module))
            else {
                continue;
            };
            let bindings = format!("./{}", module.replace(".wasm", ".js"));
            let old_script = String::from_utf8(minify_script(old_script))?;
            let (new_script, new_module) = shorten_imports(&old_script, old_module, &bindings)
                .with_context(|| format!("cannot shorten the imports of {module}"))?;
            self.add(&script, new_script.into_bytes());
            self.add(&module, new_module);
        }
        for name in STARTUP_SCRIPTS {
            if let Some(script) = self.get(name).map(minify_script) {
                self.add(name, script);
            }
        }
        if let Some(page) = self.get(INDEX_HTML) {
            let page = minify_styles(&String::from_utf8_lossy(page));
            self.add(INDEX_HTML, page.into_bytes());
        }
        Ok(())
    }
}

/// Renames the imports of `module` from the namespace `bindings`, both in the module and in the
/// minified `script` that defines them.
///
/// The names that wasm-bindgen generates are long and end in a hash. Each one is replaced by its
/// index. The namespace is replaced by a hash of the script and the imports, so that a script still
/// rejects a module with other bindings.
fn shorten_imports(script: &str, module: &[u8], bindings: &str) -> Result<(String, Vec<u8>)> {
    let all = sections::read(module)?;
    let imports = all.iter().find(|(id, _)| *id == IMPORT_SECTION_ID);
    let (_, imports) = imports.context("the module has no imports")?;
    let hash = &hex_digest(&[script.as_bytes(), imports].concat())[..HASH_LEN];

    let mut reader = BinaryReader::new(imports, 0);
    let count = reader.read_var_u32()? as usize;
    let mut section = Vec::new();
    sections::push_number(&mut section, count);
    let mut keys = BTreeMap::from([(format!("\"{bindings}\""), format!("\"{hash}\""))]);
    for index in 0..count {
        let (namespace, name) = (reader.read_string()?, reader.read_string()?);
        ensure!(namespace == bindings, "{name} is imported from {namespace}");
        let key = keys.entry(name.to_owned()).or_insert(index.to_string());
        sections::push_bytes(&mut section, hash.as_bytes());
        sections::push_bytes(&mut section, key.as_bytes());
        let start = reader.original_position();
        reader.read::<TypeRef>()?;
        section.extend_from_slice(&imports[start..reader.original_position()]);
    }

    let mut rename = |line: &str| {
        let (key, value) = line.split_once(':')?;
        Some(format!("{}:{value}", keys.remove(key)?))
    };
    let lines = script.lines();
    let lines = lines.map(|line| rename(line).unwrap_or_else(|| line.to_owned()));
    let script = lines.collect::<Vec<_>>().join("\n");
    ensure!(keys.is_empty(), "the script lacks {:?}", keys.keys());
    let module = sections::replace(module, IMPORT_SECTION_ID, &section)?;
    Ok((script, module))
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

    const SCRIPT: &str = "  __wbg_get_0a: f,\n  __wbg_set_e6: g,\n  \"./app_bg.js\": import0,";

    /// Builds a module that imports one function for each of `names`.
    fn build_module(namespace: &str, names: [&str; 2]) -> Vec<u8> {
        let mut imports = vec![2];
        for name in names {
            sections::push_bytes(&mut imports, namespace.as_bytes());
            sections::push_bytes(&mut imports, name.as_bytes());
            imports.extend([0, 0]);
        }
        sections::write(&[(1, &[1, 0x60, 0, 0]), (IMPORT_SECTION_ID, &imports)])
    }

    /// Returns the minified script and module.
    fn minify_program(script: &str) -> Result<(String, Vec<u8>)> {
        let mut files = Files::default();
        files.add("app.js", script.into());
        let module = build_module("./app_bg.js", ["__wbg_set_e6", "__wbg_get_0a"]);
        files.add("app_bg.wasm", module);
        files.minify()?;
        let file = |name| files.get(name).expect("file should exist").to_vec();
        Ok((String::from_utf8(file("app.js"))?, file("app_bg.wasm")))
    }

    #[test]
    fn imports_are_renamed_in_script_and_module() -> Result<()> {
        let (script, module) = minify_program(SCRIPT)?;
        let hash = script.split('"').nth(1).context("no namespace")?;
        assert_eq!(script, format!("1: f,\n0: g,\n\"{hash}\": import0,"));
        assert_eq!(module, build_module(hash, ["0", "1"]));
        let (other, _) = minify_program(&SCRIPT.replace(": f", ": h"))?;
        assert!(!other.contains(hash), "builds must not share a namespace");
        Ok(())
    }

    #[test]
    fn import_missing_from_script_is_an_error() {
        let error = minify_program(&SCRIPT.replace("get", "has")).expect_err("should fail");
        assert!(format!("{error:#}").contains("__wbg_get_0a"), "{error:#}");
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
