//! Tests of the scheduler. Those of TinyKV are in `course`.

mod broken;
mod crash;
mod hostile;
mod operators;
mod patrol;
mod removed;
mod routes;
mod support;
mod whole;
