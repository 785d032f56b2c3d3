//! WASI calls for the standard streams and the in-memory file system.

use super::{MAX_ARRAY_LEN, Result, System, saturating_u32};
use crate::files::{FileError, Node, ROOT_FD, Stat};
use crate::memory::Memory;

/// File descriptors of standard output and standard error.
const OUTPUT_FDS: [u32; 2] = [1, 2];
/// File descriptor of standard input; see [`System::push_stdin`].
const STDIN_FD: u32 = 0;

/// WASI `filetype` values.
const FILETYPE_CHARACTER_DEVICE: u8 = 2;
const FILETYPE_DIRECTORY: u8 = 3;
const FILETYPE_REGULAR_FILE: u8 = 4;

/// Size of a `dirent`, excluding the name that follows it.
const DIRENT_SIZE: usize = 24;

impl System {
    /// Writes at offset `at`, or at the file offset if `at` is `None`. Also implements `fd_pwrite`.
    pub fn fd_write(
        &mut self,
        memory: &mut impl Memory,
        file: u32,
        list: [u32; 2],
        at: Option<u64>,
        result_ptr: u32,
    ) -> Result {
        let mut bytes = Vec::new();
        for [from, size] in read_iovecs(memory, list)? {
            memory.read(from, size, &mut bytes);
        }
        match (OUTPUT_FDS.iter().position(|output| *output == file), at) {
            (Some(stream), None) => self.write_line_buffered(stream, &bytes),
            _ => self.files.write(file, at, &bytes, self.wall_clock_ns())?,
        }
        memory.write_u32(result_ptr, saturating_u32(bytes.len()));
        Ok(())
    }

    /// Writes to the stream with this index in [`OUTPUT_FDS`].
    fn write_line_buffered(&mut self, stream: usize, bytes: &[u8]) {
        let mut lines = std::mem::take(&mut self.partial[stream]);
        lines.extend_from_slice(bytes);
        let end = lines.iter().rposition(|byte| *byte == b'\n');
        self.partial[stream] = lines.split_off(end.map_or(0, |last| last + 1));
        self.append_output(&lines);
    }

    /// Reads at offset `at`, or at the file offset if `at` is `None`. Also implements `fd_pread`.
    /// Reading from standard input never blocks.
    pub fn fd_read(
        &mut self,
        memory: &mut impl Memory,
        file: u32,
        list: [u32; 2],
        at: Option<u64>,
        result_ptr: u32,
    ) -> Result {
        let parts = read_iovecs(memory, list)?;
        let size: usize = parts.iter().map(|[_, size]| *size as usize).sum();
        if file == STDIN_FD && at.is_none() {
            let bytes: Vec<u8> = self.input.drain(..size.min(self.input.len())).collect();
            scatter_to_iovecs(memory, parts, &bytes, result_ptr);
        } else {
            scatter_to_iovecs(memory, parts, self.files.read(file, at, size)?, result_ptr);
        }
        Ok(())
    }

    /// Sets the file offset and stores the new offset at address `result_ptr`.
    pub fn fd_seek(
        &mut self,
        memory: &mut impl Memory,
        file: u32,
        offset: i64,
        from: u32,
        result_ptr: u32,
    ) -> Result {
        memory.write_u64(result_ptr, self.files.seek(file, offset, from)?);
        Ok(())
    }

    /// Closes a file descriptor. The standard streams stay open.
    pub fn fd_close(&mut self, file: u32) -> Result {
        match file {
            0..ROOT_FD => Ok(()),
            _ => self.files.close(file),
        }
    }

    /// Implements `fd_sync` and `fd_datasync`, which only validate the file descriptor.
    pub fn fd_sync(&self, file: u32) -> Result {
        self.files.stat_fd(file).map(drop)
    }

    /// Reports the file type. The standard streams are character devices.
    pub fn fd_fdstat_get(&self, memory: &mut impl Memory, file: u32, at: u32) -> Result {
        let kind = match file {
            0..ROOT_FD => FILETYPE_CHARACTER_DEVICE,
            _ => file_type(self.files.stat_fd(file)?.node),
        };
        memory.write(at, &[0; 24]);
        memory.write(at, &[kind]);
        Ok(())
    }

    /// Stores the `filestat` of an open file at address `at`.
    pub fn fd_filestat_get(&self, memory: &mut impl Memory, file: u32, at: u32) -> Result {
        memory.write(at, &[0; 64]);
        match file {
            0..ROOT_FD => memory.write(at.wrapping_add(16), &[FILETYPE_CHARACTER_DEVICE]),
            _ => write_stat(memory, at, &self.files.stat_fd(file)?),
        }
        Ok(())
    }

    /// Truncates a file or extends it with zeros.
    pub fn fd_filestat_set_size(&mut self, file: u32, size: u64) -> Result {
        self.files.set_size(file, size)
    }

    /// Lists a directory. Cookies are inode numbers, so a program can remove entries while it
    /// iterates.
    pub fn fd_readdir(
        &self,
        memory: &mut impl Memory,
        dir: u32,
        buffer: [u32; 2],
        after: u64,
        result_ptr: u32,
    ) -> Result {
        let [at, size] = buffer;
        let size = size as usize;
        let mut bytes = Vec::new();
        for (name, node) in self.files.list(dir, after)? {
            if bytes.len() >= size {
                break;
            }
            let mut entry = [0; DIRENT_SIZE];
            entry[..4].copy_from_slice(&node.number.to_le_bytes());
            entry[8..12].copy_from_slice(&node.number.to_le_bytes());
            entry[16..20].copy_from_slice(&saturating_u32(name.len()).to_le_bytes());
            entry[20] = file_type(node);
            bytes.extend(entry);
            bytes.extend(name);
        }
        // The last entry may be truncated, in which case the program requests it again.
        bytes.truncate(size);
        memory.write(at, &bytes);
        memory.write_u32(result_ptr, saturating_u32(bytes.len()));
        Ok(())
    }

    /// Stores the `prestat` of the only preopened directory at address `at`.
    pub fn fd_prestat_get(&self, memory: &mut impl Memory, file: u32, at: u32) -> Result {
        if file != ROOT_FD {
            return Err(FileError::NotOpen);
        }
        memory.write_u32(at, 0);
        memory.write_u32(at.wrapping_add(4), 1);
        Ok(())
    }

    /// Stores the name of the preopened directory at address `at`.
    pub fn fd_prestat_dir_name(&self, memory: &mut impl Memory, at: u32) {
        memory.write(at, b"/");
    }

    /// Stores the `filestat` of a path at address `at`.
    pub fn path_filestat_get(
        &self,
        memory: &mut impl Memory,
        dir: u32,
        name: [u32; 2],
        at: u32,
    ) -> Result {
        let stat = self.files.stat(&self.resolve_path(memory, dir, name)?)?;
        memory.write(at, &[0; 64]);
        write_stat(memory, at, &stat);
        Ok(())
    }

    /// Opens a path and stores the file descriptor at address `result_ptr`. `flags` holds the WASI
    /// `oflags` and `fdflags`.
    pub fn path_open(
        &mut self,
        memory: &mut impl Memory,
        dir: u32,
        name: [u32; 2],
        flags: [u32; 2],
        result_ptr: u32,
    ) -> Result {
        let path = self.resolve_path(memory, dir, name)?;
        memory.write_u32(result_ptr, self.files.open(path, flags[0], flags[1])?);
        Ok(())
    }

    /// Creates a directory and any missing parents.
    pub fn path_create_directory(
        &mut self,
        memory: &impl Memory,
        dir: u32,
        name: [u32; 2],
    ) -> Result {
        let path = self.resolve_path(memory, dir, name)?;
        self.files.create_dir(path)
    }

    /// Implements `path_unlink_file`, or `path_remove_directory` if `is_dir` is set.
    pub fn path_remove(
        &mut self,
        memory: &impl Memory,
        dir: u32,
        name: [u32; 2],
        is_dir: bool,
    ) -> Result {
        let path = self.resolve_path(memory, dir, name)?;
        self.files.remove(&path, is_dir)
    }

    /// Renames a file or directory. Each name is relative to its own directory descriptor.
    pub fn path_rename(
        &mut self,
        memory: &impl Memory,
        from: (u32, [u32; 2]),
        to: (u32, [u32; 2]),
    ) -> Result {
        let from = self.resolve_path(memory, from.0, from.1)?;
        let to = self.resolve_path(memory, to.0, to.1)?;
        self.files.rename(&from, &to)
    }

    /// Reads a name from the program's memory and resolves it to a full path.
    fn resolve_path(&self, memory: &impl Memory, dir: u32, name: [u32; 2]) -> Result<Vec<u8>> {
        let [at, size] = name;
        let mut name = Vec::new();
        memory.read(at, size, &mut name);
        self.files.resolve_path(dir, &name)
    }
}

const fn file_type(node: Node) -> u8 {
    if node.is_dir { FILETYPE_DIRECTORY } else { FILETYPE_REGULAR_FILE }
}

fn write_stat(memory: &mut impl Memory, at: u32, stat: &Stat) {
    memory.write_u32(at.wrapping_add(8), stat.node.number);
    memory.write(at.wrapping_add(16), &[file_type(stat.node)]);
    memory.write_u32(at.wrapping_add(24), 1);
    memory.write_u64(at.wrapping_add(32), stat.size);
    for time in [40, 48, 56] {
        memory.write_u64(at.wrapping_add(time), stat.modified_ns);
    }
}

/// Reads an `iovec` array as pairs of address and length. Fails if their total length exceeds the
/// memory size.
fn read_iovecs(memory: &impl Memory, list: [u32; 2]) -> Result<Vec<[u32; 2]>> {
    let [at, count] = list;
    if count > MAX_ARRAY_LEN {
        return Err(FileError::Invalid);
    }
    let address = |nth: u32| at.wrapping_add(8 * nth);
    let part = |nth| [memory.read_u32(address(nth)), memory.read_u32(address(nth).wrapping_add(4))];
    let parts: Vec<[u32; 2]> = (0..count).map(part).collect();
    let size: u64 = parts.iter().map(|[_, size]| u64::from(*size)).sum();
    if size > memory.size() {
        return Err(FileError::Invalid);
    }
    Ok(parts)
}

/// Copies `bytes` into the buffers and stores the byte count at address `result_ptr`.
fn scatter_to_iovecs(
    memory: &mut impl Memory,
    parts: Vec<[u32; 2]>,
    mut bytes: &[u8],
    result_ptr: u32,
) {
    memory.write_u32(result_ptr, saturating_u32(bytes.len()));
    for [to, size] in parts {
        let (part, rest) = bytes.split_at(bytes.len().min(size as usize));
        memory.write(to, part);
        bytes = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::new_system;
    use super::*;

    const NAME_ADDRESS: u32 = 400;

    /// Writes a name to memory and returns its address and length.
    fn write_name(memory: &mut Vec<u8>, name: &str) -> [u32; 2] {
        memory.write(NAME_ADDRESS, name.as_bytes());
        [NAME_ADDRESS, saturating_u32(name.len())]
    }

    fn open(system: &mut System, memory: &mut Vec<u8>, path: &str, flags: u32) -> u32 {
        let path = write_name(memory, path);
        let opened = system.path_open(memory, ROOT_FD, path, [flags, 0], 0);
        assert_eq!(opened, Ok(()));
        memory.read_u32(0)
    }

    /// Writes a one-element `iovec` array to memory.
    fn write_iovec(memory: &mut Vec<u8>, at: u32, size: u32) -> [u32; 2] {
        memory.write_u32(16, at);
        memory.write_u32(20, size);
        [16, 1]
    }

    #[test]
    fn stdin_is_consumed_by_reads() {
        let (mut system, mut memory) = new_system();
        system.push_stdin(b"crash 1\n");
        let mut read = |size| {
            let list = write_iovec(&mut memory, 200, size);
            assert_eq!(system.fd_read(&mut memory, STDIN_FD, list, None, 8), Ok(()));
            let size = memory.read_u32(8) as usize;
            memory[200..200 + size].to_vec()
        };
        assert_eq!([read(5), read(100), read(100)], [&b"crash"[..], b" 1\n", b""]);
    }

    #[test]
    fn file_write_and_read_round_trip() {
        let (mut system, mut memory) = new_system();
        let file = open(&mut system, &mut memory, "tmp/log", 1);
        memory.write(100, b"hello");
        let list = write_iovec(&mut memory, 100, 5);
        assert_eq!(system.fd_write(&mut memory, file, list, None, 8), Ok(()));
        assert_eq!(system.fd_write(&mut memory, file, list, Some(3), 8), Ok(()));
        assert_eq!(memory.read_u32(8), 5);
        assert_eq!(system.fd_seek(&mut memory, file, 1, 0, 8), Ok(()));
        let list = write_iovec(&mut memory, 200, 100);
        assert_eq!(system.fd_read(&mut memory, file, list, None, 8), Ok(()));
        assert_eq!((memory.read_u32(8), &memory[200..207]), (7, b"elhello".as_slice()));
        assert_eq!(system.fd_read(&mut memory, file, list, Some(6), 8), Ok(()));
        assert_eq!((memory.read_u32(8), &memory[200..202]), (2, b"lo".as_slice()));
        assert_eq!(system.fd_close(file), Ok(()));
        assert_eq!(system.fd_read(&mut memory, file, list, None, 8), Err(FileError::NotOpen));
        assert!(system.take_output().is_empty(), "file writes must not reach stdout");
    }

    #[test]
    fn readdir_lists_directory_entries() {
        let (mut system, mut memory) = new_system();
        for path in ["a/one", "a/three"] {
            open(&mut system, &mut memory, path, 1);
        }
        let dir = open(&mut system, &mut memory, "a", 0);
        let list = |system: &System, memory: &mut Vec<u8>, size, after| {
            assert_eq!(system.fd_readdir(memory, dir, [100, size], after, 8), Ok(()));
            memory.read_u32(8)
        };
        assert_eq!(list(&system, &mut memory, 200, 0), 2 * 24 + 3 + 5);
        assert_eq!(
            (&memory[124..127], &memory[151..156]),
            (b"one".as_slice(), b"three".as_slice())
        );
        assert_eq!((memory.read_u32(116), memory[120]), (3, FILETYPE_REGULAR_FILE));
        let first = memory.read_u32(100).into();
        // A truncated entry is returned again by the next call.
        assert_eq!(list(&system, &mut memory, 30, 0), 30);
        assert_eq!(list(&system, &mut memory, 200, first), 24 + 5);
        let path = write_name(&mut memory, "a/three");
        assert_eq!(system.path_filestat_get(&mut memory, ROOT_FD, path, 100), Ok(()));
        assert_eq!(memory[116], FILETYPE_REGULAR_FILE);
        assert_eq!(system.path_remove(&memory, ROOT_FD, path, false), Ok(()));
        assert_eq!(list(&system, &mut memory, 200, first), 0);
    }

    #[test]
    fn invalid_addresses_and_sizes_do_not_panic() {
        let (mut system, mut memory) = new_system();
        let file = open(&mut system, &mut memory, "a", 1);
        for at in [500, u32::MAX] {
            for list in [[at, 2], [at, u32::MAX], write_iovec(&mut memory, at, u32::MAX)] {
                for file in [0, 1, file, u32::MAX] {
                    let _ = system.fd_write(&mut memory, file, list, None, at);
                    let _ = system.fd_read(&mut memory, file, list, None, at);
                }
            }
            let _ = system.path_filestat_get(&mut memory, ROOT_FD, [at, at], at);
            let _ = system.fd_filestat_get(&mut memory, file, at);
            let _ = system.fd_readdir(&mut memory, ROOT_FD, [at, at], 0, at);
        }
        assert!(system.files.stat_fd(file).is_ok_and(|stat| stat.size < 1_000));
    }
}
