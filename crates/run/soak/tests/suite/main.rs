//! Tests that run whole soaks, and the golden runs.

mod golden;
mod soak;
