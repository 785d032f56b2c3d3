//go:build !wasip1

package raftkit

import "unsafe"

// hostLines are the lines of the trace, for tests on this machine.
var hostLines []string

func hostTrace(text unsafe.Pointer, length int32) {
	hostLines = append(hostLines, string(unsafe.Slice((*byte)(text), length)))
}

func hostSpin() {}

func hostSave(int32) {}
