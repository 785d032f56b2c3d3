// Package raftkit connects a student's instrumented program to the host. It has the functions that
// the host calls, and the hooks that both courses share. The other hooks are below raftkit/hooks.
//
// The builder inserts calls to the hooks into copies of the lab's files. The calls never change a
// server's logic. The trace format is described in docs/reference/trace-format.md.
package raftkit
