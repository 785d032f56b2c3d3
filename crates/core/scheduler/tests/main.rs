//! Scheduler integration tests. The TinyKV course tests are in `course`.

mod broken;
mod course;
mod crash;
mod hostile;
mod operators;
mod patrol;
mod removed;
mod routes;
mod support;
mod whole;
