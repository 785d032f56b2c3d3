//! Helpers for rewriting the sections of a WebAssembly module.

use anyhow::Result;
use wasmparser::Parser;

pub(super) const IMPORT_SECTION_ID: u8 = 2;
pub(super) const CODE_SECTION_ID: u8 = 10;
/// The magic number and the version.
const HEADER: &[u8] = b"\0asm\x01\0\0\0";

/// Returns the ID and the contents of each section of `module`.
pub(super) fn read(module: &[u8]) -> Result<Vec<(u8, &[u8])>> {
    let mut sections = Vec::new();
    for payload in Parser::new(0).parse_all(module) {
        let section = payload?.as_section();
        sections.extend(section.map(|(id, range)| (id, &module[range])));
    }
    Ok(sections)
}

/// Builds a module from the IDs and the contents of its sections.
pub(super) fn write(sections: &[(u8, &[u8])]) -> Vec<u8> {
    let mut module = HEADER.to_vec();
    for (id, contents) in sections {
        module.push(*id);
        push_bytes(&mut module, contents);
    }
    module
}

/// Returns a copy of `module` in which the section `id` has the given contents.
pub(super) fn replace(module: &[u8], id: u8, contents: &[u8]) -> Result<Vec<u8>> {
    let mut sections = read(module)?;
    for section in sections.iter_mut().filter(|section| section.0 == id) {
        section.1 = contents;
    }
    Ok(write(&sections))
}

/// Appends a count or an index.
pub(super) fn push_number(out: &mut Vec<u8>, number: usize) {
    leb128::write::unsigned(out, number as u64).expect("writing to a vector cannot fail");
}

/// Appends `bytes`, preceded by their length.
pub(super) fn push_bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    push_number(out, bytes.len());
    out.extend_from_slice(bytes);
}
