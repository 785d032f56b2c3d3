// Package raftkit observes the servers of a lab and writes the trace.
//
// The builder inserts calls to this package into copies of the lab's files. The calls never change
// a server's logic. The trace format is described in docs/reference/trace-format.md.
package raftkit
