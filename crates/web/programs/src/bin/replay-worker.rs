//! The worker binary for all jobs that replay a recording. It is fetched on demand.

fn main() {
    worker::start_replay();
}
