//go:build !wasip1

package host

import "unsafe"

// Lines collects the trace lines in native tests.
var Lines []string

// Trace appends a line to Lines.
func Trace(text unsafe.Pointer, length int32) {
	Lines = append(Lines, string(unsafe.Slice((*byte)(text), length)))
}

// Spin does nothing, because native tests run in real time.
func Spin() {}

// Save does nothing, because native tests run in real time.
func Save(int32) {}
