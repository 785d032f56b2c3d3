//! An in-memory file system. It starts with a few empty directories and is discarded when the
//! program exits.

use std::collections::BTreeMap;

/// The error of a host call. The discriminants are WASI `errno` values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u32)]
pub enum FileError {
    /// `EBADF`: the file descriptor is not open.
    NotOpen = 8,
    /// `EEXIST`: the path already exists.
    Exists = 20,
    /// `EINVAL`: an argument is invalid.
    Invalid = 28,
    /// `EISDIR`: expected a file, but found a directory.
    IsDir = 31,
    /// `EMFILE`: too many files are open.
    TooManyOpen = 33,
    /// `ENOENT`: the path does not exist.
    NotFound = 44,
    /// `ENOSPC`: the file system is full.
    NoSpace = 51,
    /// `ENOTDIR`: expected a directory, but found a file.
    NotDir = 54,
    /// `ENOTEMPTY`: the directory is not empty.
    NotEmpty = 55,
}

type Result<T> = std::result::Result<T, FileError>;

/// File descriptor of `/`, the only preopened directory.
pub(crate) const ROOT_FD: u32 = 3;
/// Directories that exist initially. The labs' testers expect to find their source directory.
const INITIAL_DIRS: [&[u8]; 3] = [b"", b"tmp", b"src/raft"];
/// Capacity of the file system in bytes, including directory entries.
const CAPACITY_BYTES: usize = 64 << 20;
/// Bytes that each directory entry counts toward the capacity, in addition to its path length.
const DIR_ENTRY_SIZE: usize = 128;
/// Maximum path length in bytes.
const PATH_MAX: usize = 4_096;
/// Maximum number of open files.
const OPEN_MAX: usize = 4_096;

/// Flags for opening a file. `FDFLAGS_APPEND` is a WASI `fdflags` bit, and the others are `oflags`
/// bits.
const OFLAGS_CREAT: u32 = 1;
const OFLAGS_DIRECTORY: u32 = 2;
const OFLAGS_EXCL: u32 = 4;
const OFLAGS_TRUNC: u32 = 8;
const FDFLAGS_APPEND: u32 = 1;

/// The file system and its open file descriptors.
#[derive(Debug, Default)]
pub(crate) struct Files {
    /// All files and directories, keyed by full path. The root's path is empty.
    names: BTreeMap<Vec<u8>, Node>,
    /// File contents by inode number. A removed file remains until it is closed.
    files: BTreeMap<u32, File>,
    open: BTreeMap<u32, Open>,
    /// The most recently allocated inode number.
    last_inode: u32,
    /// Space used by all files and directory entries, in bytes.
    size: usize,
}

/// A file or directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Node {
    /// The inode number. Numbers increase in creation order.
    pub(crate) number: u32,
    pub(crate) is_dir: bool,
}

/// File metadata, as returned by `stat`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Stat {
    pub(crate) node: Node,
    pub(crate) size: u64,
    /// Modification time in nanoseconds since the Unix epoch, or 0 for directories.
    pub(crate) modified_ns: u64,
}

#[derive(Debug)]
struct File {
    bytes: Vec<u8>,
    modified_ns: u64,
    is_linked: bool,
}

#[derive(Debug)]
struct Open {
    node: Node,
    /// The path at the time of opening, used to resolve and list a directory's entries.
    path: Vec<u8>,
    /// The file offset of the next read or write.
    at: u64,
    appends: bool,
}

impl Files {
    pub(crate) fn new() -> Self {
        let mut files = Self::default();
        for path in INITIAL_DIRS {
            // Cannot fail: the file system is empty.
            let _ = files.create_node(path.to_vec(), true);
        }
        if let Some(node) = files.names.get([].as_slice()) {
            let root = Open::new(*node, Vec::new(), 0);
            files.open.insert(ROOT_FD, root);
        }
        files
    }

    /// Resolves `name` relative to an open directory and returns the normalized full path.
    pub(crate) fn resolve_path(&self, dir: u32, name: &[u8]) -> Result<Vec<u8>> {
        let open = self.get_open_file(dir)?;
        if !open.node.is_dir {
            return Err(FileError::NotDir);
        }
        if name.len() + open.path.len() > PATH_MAX {
            return Err(FileError::Invalid);
        }
        let mut parts: Vec<&[u8]> = Vec::new();
        for part in open.path.split(is_slash).chain(name.split(is_slash)) {
            match part {
                b"" | b"." => {}
                b".." => {
                    parts.pop();
                }
                part => parts.push(part),
            }
        }
        Ok(parts.join(&b'/'))
    }

    pub(crate) fn stat(&self, path: &[u8]) -> Result<Stat> {
        let node = self.names.get(path).ok_or(FileError::NotFound)?;
        Ok(self.stat_node(*node))
    }

    pub(crate) fn stat_fd(&self, file: u32) -> Result<Stat> {
        Ok(self.stat_node(self.get_open_file(file)?.node))
    }

    fn stat_node(&self, node: Node) -> Stat {
        let file = self.files.get(&node.number);
        Stat {
            node,
            size: file.map_or(0, |file| file.bytes.len() as u64),
            modified_ns: file.map_or(0, |file| file.modified_ns),
        }
    }

    /// Opens a file or directory and returns its file descriptor.
    pub(crate) fn open(&mut self, path: Vec<u8>, flags: u32, mode: u32) -> Result<u32> {
        if self.open.len() >= OPEN_MAX {
            return Err(FileError::TooManyOpen);
        }
        let has = |flag| flags & flag != 0;
        let node = match self.names.get(&path) {
            Some(_) if has(OFLAGS_EXCL) => return Err(FileError::Exists),
            Some(node) if has(OFLAGS_DIRECTORY) && !node.is_dir => return Err(FileError::NotDir),
            Some(node) if has(OFLAGS_TRUNC) && node.is_dir => return Err(FileError::IsDir),
            Some(node) => *node,
            None if has(OFLAGS_CREAT) => self.create_node(path.clone(), false)?,
            None => return Err(FileError::NotFound),
        };
        if has(OFLAGS_TRUNC)
            && let Some(file) = self.files.get_mut(&node.number)
        {
            self.size -= file.bytes.len();
            file.bytes.clear();
        }
        let last = self.open.keys().next_back().map_or(ROOT_FD, |last| *last);
        let number = last.checked_add(1).ok_or(FileError::TooManyOpen)?;
        self.open.insert(number, Open::new(node, path, mode));
        Ok(number)
    }

    pub(crate) fn close(&mut self, file: u32) -> Result<()> {
        let open = self.open.remove(&file).ok_or(FileError::NotOpen)?;
        self.free_if_unused(open.node);
        Ok(())
    }

    /// Reads up to `size` bytes at offset `at`, or at the file offset if `at` is `None`.
    pub(crate) fn read(&mut self, file: u32, at: Option<u64>, size: usize) -> Result<&[u8]> {
        let open = self.open.get_mut(&file).ok_or(FileError::NotOpen)?;
        let bytes = &self.files.get(&open.node.number).ok_or(FileError::IsDir)?.bytes;
        let start = usize::try_from(at.unwrap_or(open.at)).unwrap_or(usize::MAX);
        let start = start.min(bytes.len());
        let read = &bytes[start..start.saturating_add(size).min(bytes.len())];
        if at.is_none() {
            open.at += read.len() as u64;
        }
        Ok(read)
    }

    /// Writes at offset `at`, or at the file offset if `at` is `None`.
    pub(crate) fn write(
        &mut self,
        file: u32,
        at: Option<u64>,
        bytes: &[u8],
        now_ns: u64,
    ) -> Result<()> {
        let open = self.open.get_mut(&file).ok_or(FileError::NotOpen)?;
        let node = open.node;
        let size = self.files.get(&node.number).map_or(0, |file| file.bytes.len());
        let start = if open.appends { size as u64 } else { at.unwrap_or(open.at) };
        let end = start.saturating_add(bytes.len() as u64);
        if at.is_none() {
            open.at = end;
        }
        if end > size as u64 {
            self.resize_file(node, end)?;
        }
        let file = self.files.get_mut(&node.number).ok_or(FileError::IsDir)?;
        // The file now extends at least to `end`, so the range is in bounds.
        let start = usize::try_from(start).map_err(|_| FileError::NoSpace)?;
        file.bytes[start..start + bytes.len()].copy_from_slice(bytes);
        file.modified_ns = now_ns;
        Ok(())
    }

    /// Truncates a file or extends it with zeros.
    pub(crate) fn set_size(&mut self, file: u32, size: u64) -> Result<()> {
        self.resize_file(self.get_open_file(file)?.node, size)
    }

    fn resize_file(&mut self, node: Node, size: u64) -> Result<()> {
        let bytes = &mut self.files.get_mut(&node.number).ok_or(FileError::IsDir)?.bytes;
        let size = usize::try_from(size).map_err(|_| FileError::NoSpace)?;
        let others = self.size - bytes.len();
        if size > CAPACITY_BYTES.saturating_sub(others) {
            return Err(FileError::NoSpace);
        }
        bytes.resize(size, 0);
        self.size = others + size;
        Ok(())
    }

    /// Sets the file offset and returns it. `offset` is relative to the start of the file if `from`
    /// is 0, to the current offset if it is 1, and to the end if it is 2.
    pub(crate) fn seek(&mut self, file: u32, offset: i64, from: u32) -> Result<u64> {
        let size = self.stat_fd(file)?.size;
        let open = self.open.get_mut(&file).ok_or(FileError::NotOpen)?;
        let start = match from {
            0 => 0,
            1 => open.at,
            2 => size,
            _ => return Err(FileError::Invalid),
        };
        open.at = start.checked_add_signed(offset).ok_or(FileError::Invalid)?;
        Ok(open.at)
    }

    pub(crate) fn create_dir(&mut self, path: Vec<u8>) -> Result<()> {
        if self.names.contains_key(&path) {
            return Err(FileError::Exists);
        }
        self.create_node(path, true).map(drop)
    }

    /// Removes a file or an empty directory.
    pub(crate) fn remove(&mut self, path: &[u8], is_dir: bool) -> Result<()> {
        let node = self.stat(path)?.node;
        if node.is_dir && !is_dir {
            return Err(FileError::IsDir);
        }
        if !node.is_dir && is_dir {
            return Err(FileError::NotDir);
        }
        if path.is_empty() {
            return Err(FileError::Invalid);
        }
        if self.descendants(path).next().is_some() {
            return Err(FileError::NotEmpty);
        }
        self.names.remove(path);
        self.size -= DIR_ENTRY_SIZE + path.len();
        if let Some(file) = self.files.get_mut(&node.number) {
            file.is_linked = false;
        }
        self.free_if_unused(node);
        Ok(())
    }

    /// Renames a file or a directory tree, replacing an existing file or empty directory at `to`.
    pub(crate) fn rename(&mut self, from: &[u8], to: &[u8]) -> Result<()> {
        let node = self.stat(from)?.node;
        let is_inside = to.strip_prefix(from).is_some_and(|rest| rest.starts_with(b"/"));
        if from.is_empty() || to.is_empty() || is_inside {
            return Err(FileError::Invalid);
        }
        if from == to {
            return Ok(());
        }
        if self.names.contains_key(to) {
            self.remove(to, node.is_dir)?;
        }
        self.create_parents(to)?;
        let inside: Vec<Vec<u8>> = self.descendants(from).map(|(path, _)| path.clone()).collect();
        for old in std::iter::once(from.to_vec()).chain(inside) {
            let mut new = to.to_vec();
            new.extend_from_slice(&old[from.len()..]);
            if let Some(node) = self.names.remove(&old) {
                self.size = self.size + new.len() - old.len();
                self.names.insert(new, node);
            }
        }
        Ok(())
    }

    /// Lists the entries of an open directory whose inode numbers exceed `after`, oldest first.
    pub(crate) fn list(&self, dir: u32, after: u64) -> Result<Vec<(&[u8], Node)>> {
        let open = self.get_open_file(dir)?;
        if !open.node.is_dir {
            return Err(FileError::NotDir);
        }
        let prefix_len = if open.path.is_empty() { 0 } else { open.path.len() + 1 };
        let mut names: Vec<(&[u8], Node)> = self
            .descendants(&open.path)
            .map(|(path, node)| (&path[prefix_len..], *node))
            .filter(|(name, node)| u64::from(node.number) > after && !name.contains(&b'/'))
            .collect();
        names.sort_unstable_by_key(|(_, node)| node.number);
        Ok(names)
    }

    fn get_open_file(&self, file: u32) -> Result<&Open> {
        self.open.get(&file).ok_or(FileError::NotOpen)
    }

    /// Iterates over all descendants of a directory.
    fn descendants(&self, dir: &[u8]) -> impl Iterator<Item = (&Vec<u8>, &Node)> {
        let mut prefix = dir.to_vec();
        if !dir.is_empty() {
            prefix.push(b'/');
        }
        self.names
            .range(prefix.clone()..)
            .take_while(move |(path, _)| path.starts_with(&prefix))
            .filter(|(path, _)| !path.is_empty())
    }

    /// Creates a file or directory along with any missing parents. Some programs hard-code a
    /// directory that exists only on their author's machine.
    fn create_node(&mut self, path: Vec<u8>, is_dir: bool) -> Result<Node> {
        self.create_parents(&path)?;
        self.insert_node(path, is_dir)
    }

    fn create_parents(&mut self, path: &[u8]) -> Result<()> {
        for (end, _) in path.iter().enumerate().filter(|(_, byte)| is_slash(byte)) {
            let parent = &path[..end];
            match self.names.get(parent) {
                Some(node) if node.is_dir => {}
                Some(_) => return Err(FileError::NotDir),
                None => {
                    self.insert_node(parent.to_vec(), true)?;
                }
            }
        }
        Ok(())
    }

    fn insert_node(&mut self, path: Vec<u8>, is_dir: bool) -> Result<Node> {
        let size = self.size + DIR_ENTRY_SIZE + path.len();
        if size > CAPACITY_BYTES {
            return Err(FileError::NoSpace);
        }
        self.last_inode = self.last_inode.checked_add(1).ok_or(FileError::NoSpace)?;
        self.size = size;
        let node = Node { number: self.last_inode, is_dir };
        if !is_dir {
            let file = File { bytes: Vec::new(), modified_ns: 0, is_linked: true };
            self.files.insert(node.number, file);
        }
        self.names.insert(path, node);
        Ok(node)
    }

    /// Frees a file if it is unlinked and no longer open.
    fn free_if_unused(&mut self, node: Node) {
        if let Some(file) = self.files.get(&node.number)
            && !file.is_linked
            && !self.open.values().any(|open| open.node == node)
        {
            self.size -= file.bytes.len();
            self.files.remove(&node.number);
        }
    }
}

impl Open {
    const fn new(node: Node, path: Vec<u8>, mode: u32) -> Self {
        Self { node, path, at: 0, appends: mode & FDFLAGS_APPEND != 0 }
    }
}

const fn is_slash(byte: &u8) -> bool {
    *byte == b'/'
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Opens a path relative to the root.
    fn open(files: &mut Files, name: &str, flags: u32) -> Result<u32> {
        let path = files.resolve_path(ROOT_FD, name.as_bytes())?;
        files.open(path, flags, 0)
    }

    fn read_text(files: &mut Files, name: &str) -> Result<String> {
        let file = open(files, name, 0)?;
        let bytes = files.read(file, None, 100)?.to_vec();
        files.close(file)?;
        Ok(String::from_utf8(bytes).expect("file should be UTF-8"))
    }

    fn write_text(files: &mut Files, name: &str, text: &str) -> Result<()> {
        let file = open(files, name, OFLAGS_CREAT | OFLAGS_TRUNC)?;
        files.write(file, None, text.as_bytes(), 5)?;
        files.close(file)
    }

    fn list_names(files: &mut Files, dir: &str) -> Vec<String> {
        let dir = open(files, dir, OFLAGS_DIRECTORY).expect("directory operation should succeed");
        let names = files.list(dir, 0).expect("directory should be listable");
        let names = names.into_iter().map(|(name, _)| String::from_utf8_lossy(name));
        let names = names.map(String::from).collect();
        files.close(dir).expect("descriptor should be open");
        names
    }

    #[test]
    fn read_returns_written_data() {
        let mut files = Files::new();
        write_text(&mut files, "tmp/a/snap", "hello").expect("file operation should succeed");
        assert_eq!(read_text(&mut files, "./tmp/b/../a/snap").as_deref(), Ok("hello"));
        let file = open(&mut files, "tmp/a/snap", 0).expect("file operation should succeed");
        files.write(file, Some(7), b"you", 9).expect("file system should have space");
        assert_eq!(files.read(file, None, 4), Ok(b"hell".as_slice()));
        assert_eq!(files.seek(file, -4, 2), Ok(6));
        assert_eq!(files.read(file, None, 100), Ok(b"\0you".as_slice()));
        assert_eq!(files.read(file, None, 100), Ok([].as_slice()));
        let stat = files.stat_fd(file).expect("file operation should succeed");
        assert_eq!((stat.size, stat.modified_ns), (10, 9));
        files.set_size(file, 4).expect("file system should have space");
        assert_eq!(read_text(&mut files, "tmp/a/snap").as_deref(), Ok("hell"));
        assert_eq!(read_text(&mut files, "tmp/a"), Err(FileError::IsDir));
        assert_eq!(read_text(&mut files, "tmp/c"), Err(FileError::NotFound));
    }

    #[test]
    fn append_mode_writes_at_end() {
        let mut files = Files::new();
        for text in ["one ", "two"] {
            let file = files
                .open(b"log".to_vec(), OFLAGS_CREAT, FDFLAGS_APPEND)
                .expect("file operation should succeed");
            files.write(file, None, text.as_bytes(), 0).expect("file system should have space");
        }
        assert_eq!(read_text(&mut files, "log").as_deref(), Ok("one two"));
    }

    #[test]
    fn rename_moves_directory_contents() {
        let mut files = Files::new();
        write_text(&mut files, "a/b/c", "1").expect("file operation should succeed");
        write_text(&mut files, "ab", "2").expect("file operation should succeed");
        assert_eq!(files.rename(b"a", b"a/d"), Err(FileError::Invalid));
        files.rename(b"a", b"tmp/e").expect("directory operation should succeed");
        assert_eq!(read_text(&mut files, "tmp/e/b/c").as_deref(), Ok("1"));
        assert_eq!(read_text(&mut files, "a/b/c"), Err(FileError::NotFound));
        files.rename(b"ab", b"tmp/e/b/c").expect("file operation should succeed");
        assert_eq!(read_text(&mut files, "tmp/e/b/c").as_deref(), Ok("2"));
        assert_eq!(list_names(&mut files, "tmp/e"), ["b"]);
        assert_eq!(list_names(&mut files, ""), ["tmp", "src"]);
    }

    #[test]
    fn only_empty_directories_can_be_removed() {
        let mut files = Files::new();
        write_text(&mut files, "a/b", "1").expect("file operation should succeed");
        assert_eq!(files.create_dir(b"a".to_vec()), Err(FileError::Exists));
        assert_eq!(files.create_dir(b"a/b/c".to_vec()), Err(FileError::NotDir));
        assert_eq!(files.remove(b"a", true), Err(FileError::NotEmpty));
        assert_eq!(files.remove(b"a", false), Err(FileError::IsDir));
        assert_eq!(files.remove(b"a/b", true), Err(FileError::NotDir));
        assert_eq!(files.remove(b"", true), Err(FileError::Invalid));
        files.remove(b"a/b", false).expect("file operation should succeed");
        files.remove(b"a", true).expect("directory operation should succeed");
        assert_eq!(files.stat(b"a"), Err(FileError::NotFound));
    }

    #[test]
    fn removed_file_is_readable_until_closed() {
        let mut files = Files::new();
        let before = files.size;
        let file = open(&mut files, "a", OFLAGS_CREAT).expect("file operation should succeed");
        files.write(file, None, b"1", 0).expect("file system should have space");
        files.remove(b"a", false).expect("file operation should succeed");
        assert_eq!(files.read(file, Some(0), 9), Ok(b"1".as_slice()));
        files.close(file).expect("descriptor should be open");
        assert_eq!((files.size, files.files.len()), (before, 0));
        assert_eq!(files.close(file), Err(FileError::NotOpen));
    }

    #[test]
    fn resource_limits_are_enforced() {
        let mut files = Files::new();
        let file = open(&mut files, "a", OFLAGS_CREAT).expect("file operation should succeed");
        assert_eq!(files.write(file, Some(u64::MAX), b"1", 0), Err(FileError::NoSpace));
        assert_eq!(files.set_size(file, 1 << 40), Err(FileError::NoSpace));
        assert_eq!(files.seek(file, i64::MIN, 0), Err(FileError::Invalid));
        let most = u64::try_from(CAPACITY_BYTES - 100_000).expect("size should fit in u64");
        files.set_size(file, most).expect("file system should have space");
        let other = open(&mut files, "b", OFLAGS_CREAT).expect("file operation should succeed");
        assert_eq!(files.set_size(other, most), Err(FileError::NoSpace));
        let long = vec![b'a'; PATH_MAX + 1];
        assert_eq!(files.resolve_path(ROOT_FD, &long), Err(FileError::Invalid));
        let last = (0..).find_map(|_| open(&mut files, "a", 0).err());
        assert_eq!(last, Some(FileError::TooManyOpen));
        let names = (0_u32..).map(|number| [&long[9..], &number.to_le_bytes()].concat());
        let last = names.map(|path| files.create_dir(path)).find_map(Result::err);
        assert_eq!(last, Some(FileError::NoSpace));
    }
}
