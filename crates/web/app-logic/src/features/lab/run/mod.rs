//! State for showing a run of the user's own Raft servers in place of the built-in cluster.

pub(crate) mod update;
