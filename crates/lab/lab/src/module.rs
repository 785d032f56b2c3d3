//! Limits the memory of a WebAssembly module.

use postcard::{take_from_bytes, to_vec};

/// Memory limit per run, in bytes. Correct solutions need 10 to 150 MB.
pub(crate) const MAX_MEMORY: u32 = 512 << 20;
/// WebAssembly page size in bytes.
const PAGE_SIZE: u32 = 64 << 10;
/// Size of the header: the magic number and the version.
const HEADER_SIZE: usize = 8;
/// ID of the memory section.
const MEMORY_SECTION_ID: u8 = 5;

/// Returns a copy of a WebAssembly module with its maximum memory set to `MAX_MEMORY`. The
/// WebAssembly runtime enforces this limit even if the program never yields.
///
/// Input that is not a module with exactly one memory is returned unchanged, because either the
/// runtime rejects it or there is nothing to limit.
#[must_use]
pub fn limit_memory(module: &[u8]) -> Vec<u8> {
    try_limit_memory(module).unwrap_or_else(|| module.to_vec())
}

/// Postcard encodes integers and the lengths of byte strings in LEB128, as WebAssembly does.
fn try_limit_memory(module: &[u8]) -> Option<Vec<u8>> {
    let mut rest = module.get(HEADER_SIZE..)?;
    loop {
        let ((id, content), after) = take_from_bytes::<(u8, &[u8])>(rest).ok()?;
        if id == MEMORY_SECTION_ID {
            let ((count, flags, pages), _) = take_from_bytes::<(u8, u8, u32)>(content).ok()?;
            let limited = to_vec(&(count, flags | 1, pages, MAX_MEMORY / PAGE_SIZE)).ok()?;
            let section = to_vec(&(id, limited)).ok()?;
            let before = &module[..module.len() - rest.len()];
            return (count == 1).then(|| [before, &section, after].concat());
        }
        rest = after;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a module in which the given memory section lies between two other sections.
    fn build_module(memory: &[u8]) -> Vec<u8> {
        let size = u8::try_from(memory.len()).expect("section size should fit in u8");
        [b"\0asm\x01\0\0\0\0\x02\x01a\x05", &[size][..], memory, b"\0\x02\x01b"].concat()
    }

    #[test]
    fn limit_memory_changes_only_memory_section() {
        // 8,192 pages are 512 MB.
        let limited = build_module(&[1, 1, 0xf0, 1, 0x80, 0x40]);
        assert_eq!(limit_memory(&build_module(&[1, 0, 0xf0, 1])), limited);
        // A program cannot declare a higher limit.
        assert_eq!(limit_memory(&build_module(&[1, 1, 0xf0, 1, 0x80, 0x80, 4])), limited);
        assert_eq!(limit_memory(&limited), limited);
    }

    /// Go's linker pads each section's size to five bytes.
    #[test]
    fn limit_memory_reads_padded_sizes() {
        let padded = b"\0asm\x01\0\0\0\x05\x83\x80\x80\x80\0\x01\0\x02";
        assert_eq!(limit_memory(padded), b"\0asm\x01\0\0\0\x05\x05\x01\x01\x02\x80\x40");
    }

    #[test]
    fn limit_memory_leaves_invalid_module_unchanged() {
        let good = build_module(&[1, 0, 2]);
        for length in 0..good.len() - 4 {
            assert_eq!(limit_memory(&good[..length]), good[..length]);
        }
        let endless = b"\0asm\x01\0\0\0\x05\xff\xff\xff\xff\xff\xff";
        assert_eq!(limit_memory(endless), endless);
    }
}
