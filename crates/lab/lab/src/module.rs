//! Limits the memory of a WebAssembly module.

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

fn try_limit_memory(module: &[u8]) -> Option<Vec<u8>> {
    let mut at = HEADER_SIZE;
    loop {
        let kind = *module.get(at)?;
        let (size, start) = read_leb128(module, at + 1)?;
        let end = start.checked_add(usize::try_from(size).ok()?)?;
        let content = module.get(start..end)?;
        if kind == MEMORY_SECTION_ID {
            // Layout: memory count (1), flags, initial size.
            let flags = *content.get(1).filter(|_| content[0] == 1)?;
            let (pages, _) = read_leb128(content, 2)?;
            let mut limited = vec![1, flags | 1];
            write_leb128(&mut limited, pages);
            write_leb128(&mut limited, MAX_MEMORY / PAGE_SIZE);
            let mut all = module[..=at].to_vec();
            write_leb128(&mut all, u32::try_from(limited.len()).ok()?);
            all.extend(limited);
            all.extend(&module[end..]);
            return Some(all);
        }
        at = end;
    }
}

/// Reads a LEB128 number at `from`, and returns it with the offset of the next byte.
fn read_leb128(bytes: &[u8], from: usize) -> Option<(u32, usize)> {
    let mut number = 0;
    for nth in 0..5 {
        let byte = *bytes.get(from + nth)?;
        number |= u32::from(byte & 0x7f).checked_shl(7 * u32::try_from(nth).ok()?)?;
        if byte < 0x80 {
            return Some((number, from + nth + 1));
        }
    }
    None
}

fn write_leb128(bytes: &mut Vec<u8>, mut number: u32) {
    while number >= 0x80 {
        bytes.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    bytes.push(number.to_le_bytes()[0]);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a module in which the given memory section lies between two other sections.
    fn build_module(memory: &[u8]) -> Vec<u8> {
        let size = u8::try_from(memory.len()).expect("section size should fit in u8");
        [
            b"\0asm\x01\0\0\0\0\x02\x01a\x05",
            &[size][..],
            memory,
            b"\0\x02\x01b",
        ]
        .concat()
    }

    #[test]
    fn limit_memory_changes_only_memory_section() {
        // 8,192 pages are 512 MB.
        let limited = build_module(&[1, 1, 0xf0, 1, 0x80, 0x40]);
        assert_eq!(limit_memory(&build_module(&[1, 0, 0xf0, 1])), limited);
        // A program cannot declare a higher limit.
        assert_eq!(
            limit_memory(&build_module(&[1, 1, 0xf0, 1, 0x80, 0x80, 4])),
            limited
        );
        assert_eq!(limit_memory(&limited), limited);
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
