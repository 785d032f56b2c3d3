package host

import "unsafe"

// Trace passes a trace line to the host. The host adds the timestamp, because reading the clock
// here would affect the timing of the program under test.
//
//go:wasmimport raftkit trace
//go:noescape
func Trace(line unsafe.Pointer, length int32)

// Spin notifies the host that a loop has run 256 iterations without sleeping.
//
//go:wasmimport raftkit spin
func Spin()

// Save notifies the host of the number of bytes that a server persisted.
//
//go:wasmimport raftkit save
func Save(bytes int32)
