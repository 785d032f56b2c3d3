//go:build !wasip1

package raftkit

import "unsafe"

// hostLines collects the trace lines in native tests.
var hostLines []string

func hostTrace(text unsafe.Pointer, length int32) {
	hostLines = append(hostLines, string(unsafe.Slice((*byte)(text), length)))
}

func hostSpin() {}

func hostSave(int32) {}
