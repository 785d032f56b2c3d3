//! The allowlist of host functions. A module that imports anything else is rejected before it runs.

/// The import module of the WASI functions.
pub const WASI: &str = "wasi_snapshot_preview1";
/// The import module of the kit's host functions.
pub const KIT: &str = "raftkit";

/// The kit's host functions, which report a trace event, a busy-wait loop and persisted bytes.
const KIT_FUNCTIONS: [&str; 3] = ["trace", "spin", "save"];

/// The WASI functions that Go programs import. Sockets and some file operations are unsupported, so
/// those functions only return an error.
const WASI_FUNCTIONS: [&str; 46] = [
    "args_get",
    "args_sizes_get",
    "clock_res_get",
    "clock_time_get",
    "environ_get",
    "environ_sizes_get",
    "fd_advise",
    "fd_allocate",
    "fd_close",
    "fd_datasync",
    "fd_fdstat_get",
    "fd_fdstat_set_flags",
    "fd_fdstat_set_rights",
    "fd_filestat_get",
    "fd_filestat_set_size",
    "fd_filestat_set_times",
    "fd_pread",
    "fd_prestat_dir_name",
    "fd_prestat_get",
    "fd_pwrite",
    "fd_read",
    "fd_readdir",
    "fd_renumber",
    "fd_seek",
    "fd_sync",
    "fd_tell",
    "fd_write",
    "path_create_directory",
    "path_filestat_get",
    "path_filestat_set_times",
    "path_link",
    "path_open",
    "path_readlink",
    "path_remove_directory",
    "path_rename",
    "path_symlink",
    "path_unlink_file",
    "poll_oneoff",
    "proc_exit",
    "proc_raise",
    "random_get",
    "sched_yield",
    "sock_accept",
    "sock_recv",
    "sock_send",
    "sock_shutdown",
];

/// The reason why a module is rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ImportError {
    /// The module imports this function, given as `module.name`, which is not allowed.
    #[error(
        "the program imports `{0}`, which the sandbox does not allow; remove the code that needs it"
    )]
    Forbidden(String),
    /// The module imports none of the kit's functions, so it was not built by the kit.
    #[error("the program was not built by raftkit.go; build it with `go run raftkit.go`")]
    NoKit,
}

/// Validates the imports of a module, each given as an import module and a function name.
///
/// # Errors
///
/// Returns [`ImportError::Forbidden`] for the first import that is not allowed, or
/// [`ImportError::NoKit`] if the module imports none of the kit's functions.
pub fn check_imports(imports: &[(String, String)]) -> Result<(), ImportError> {
    for (module, name) in imports {
        match module.as_str() {
            WASI if WASI_FUNCTIONS.contains(&name.as_str()) => {}
            KIT if KIT_FUNCTIONS.contains(&name.as_str()) => {}
            _ => return Err(ImportError::Forbidden(format!("{module}.{name}"))),
        }
    }
    if !imports.iter().any(|(module, _)| module == KIT) {
        return Err(ImportError::NoKit);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_import_names(imports: &[(&str, &str)]) -> Result<(), ImportError> {
        let import = |&(module, name): &(&str, &str)| (module.to_owned(), name.to_owned());
        check_imports(&imports.iter().map(import).collect::<Vec<_>>())
    }

    #[test]
    fn only_documented_imports_are_allowed() {
        let good = [(WASI, "clock_time_get"), (KIT, "trace")];
        assert_eq!(check_import_names(&good), Ok(()));
        for bad in
            [("gojs", "syscall/js.valueGet"), ("env", "fetch"), (WASI, "sock_open"), (KIT, "eval")]
        {
            let error = check_import_names(&[good[0], good[1], bad]).expect_err(bad.1);
            assert!(error.to_string().contains(bad.1), "{error}");
        }
    }

    #[test]
    fn program_without_kit_is_rejected() {
        assert_eq!(check_import_names(&[(WASI, "clock_time_get")]), Err(ImportError::NoKit));
        assert_eq!(check_import_names(&[]), Err(ImportError::NoKit));
    }
}
