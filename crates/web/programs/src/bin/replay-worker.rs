//! The program for everything that starts from a recording. It is fetched on demand.

fn main() {
    worker::start_replay();
}
