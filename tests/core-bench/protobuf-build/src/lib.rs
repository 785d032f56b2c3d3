//! Stands in for the crate that raft-rs's build script calls. The original needs `protoc` 3, and
//! bundles none for Apple Silicon. This one runs the same code generator with a parser in Rust.

use std::{env, fs, path::PathBuf};

use protobuf_codegen_pure::{Codegen, Customize};

#[derive(Default)]
pub struct Builder {
    proto_dir: PathBuf,
}

impl Builder {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn search_dir_for_protos(self, dir: &str) -> Self {
        Self { proto_dir: dir.into() }
    }

    pub fn includes(self, _: &[String]) -> Self {
        self
    }

    pub fn include_google_protos(self) -> Self {
        self
    }

    /// Writes `protos/mod.rs` and `protos/eraftpb.rs` to the caller's `OUT_DIR`.
    pub fn generate(self) {
        let out = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets it")).join("protos");
        fs::create_dir_all(&out).expect("OUT_DIR is writable");
        fs::write(out.join("mod.rs"), "pub mod eraftpb;").expect("OUT_DIR is writable");

        // The file imports `rustproto.proto` only to ask for shared payloads, as `options` does.
        let source = fs::read_to_string(self.proto_dir.join("eraftpb.proto")).expect("it exists");
        let lines: Vec<_> = source.lines().filter(|line| !line.contains("rustproto")).collect();
        let proto = out.join("eraftpb.proto");
        fs::write(&proto, lines.join("\n")).expect("OUT_DIR is writable");
        let options = Customize { carllerche_bytes_for_bytes: Some(true), ..Customize::default() };
        Codegen::new()
            .out_dir(&out)
            .include(&out)
            .input(&proto)
            .customize(options)
            .run()
            .expect("the file is valid");
    }
}
