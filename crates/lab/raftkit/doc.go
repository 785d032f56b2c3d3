// Package raftkit watches the servers of a lab and writes the trace.
//
// The builder puts calls of this package into copies of the lab's files. They never change what a
// server does. The format of the trace is described in docs/own-raft.md.
package raftkit
