//! Tests that every injected bug is detected, and that the correct rules survive the same searches.

mod crashes;
mod docs;
mod live;
mod merge;
mod mutation;
mod shrink;
mod stores;
