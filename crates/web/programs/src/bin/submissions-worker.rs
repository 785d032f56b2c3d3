//! The worker binary that checks students' submissions. It is fetched on demand.

fn main() {
    worker::start_submissions();
}
