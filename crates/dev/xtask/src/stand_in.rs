//! Stand-ins for download servers and programs, for the tests of installations.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use anyhow::{Context, Result};

/// Writes a program that prints `output`.
pub(crate) fn write_program(path: &Path, output: &str) -> Result<()> {
    write_script(path, &format!("echo {output}"))
}

/// Writes a program that runs the shell commands in `script`.
pub(crate) fn write_script(path: &Path, script: &str) -> Result<()> {
    fs::create_dir_all(path.parent().context("the program has no directory")?)?;
    fs::write(path, format!("#!/bin/sh\n{script}\n"))?;
    Ok(fs::set_permissions(path, fs::Permissions::from_mode(0o755))?)
}

/// Serves a directory on the loopback interface until the process exits.
pub(crate) struct Server(SocketAddr);

impl Server {
    pub(crate) fn start(dir: &Path) -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let address = listener.local_addr()?;
        let dir = dir.to_owned();
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                drop(respond(&stream, &dir));
            }
        });
        Ok(Self(address))
    }

    pub(crate) fn url(&self, name: &str) -> String {
        format!("http://{}/{name}", self.0)
    }
}

fn respond(mut stream: &TcpStream, dir: &Path) -> Result<()> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let path = head.first().and_then(|line| line.split(' ').nth(1)).context("not a request")?;
    let (status, body) = match fs::read(dir.join(path.trim_start_matches('/'))) {
        Ok(body) => ("200 OK", body),
        Err(_) => ("404 Not Found", Vec::new()),
    };
    write!(stream, "HTTP/1.0 {status}\r\nContent-Length: {}\r\n\r\n", body.len())?;
    Ok(stream.write_all(&body)?)
}
