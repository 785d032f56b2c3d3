package main

import "path/filepath"

// stackFile is a new file of Go's runtime.
const stackFile = "raftkit_stack.go"

// stackHash mixes the return addresses of all frames. In WebAssembly each one lies right above its
// frame, and the size of a frame follows from the program counter.
const stackHash = `package runtime

import (
	"internal/abi"
	"internal/goarch"
	"internal/runtime/sys"
	"unsafe"
)

// raftkitFrames has the sizes of frames with their return addresses; 0 for the oldest frame.
var raftkitFrames [4093]struct{ pc, size uintptr }

//go:linkname raftkitStackHash
var raftkitStackHash = func() (hash uint64) {
	// Each call can move the stack, so only the distance from its end is kept.
	pc, left := sys.GetCallerPC(), getg().stack.hi-sys.GetCallerSP()
	for {
		hash = (hash ^ hash>>29 ^ uint64(pc)) * 0x9e3779b97f4a7c15
		frame := &raftkitFrames[pc%uintptr(len(raftkitFrames))]
		if frame.pc != pc {
			var size uintptr
			if f := findfunc(pc); f.valid() && f.flag&abi.FuncFlagTopFrame == 0 {
				size = uintptr(funcspdelta(f, pc)) + goarch.PtrSize
			}
			frame.pc, frame.size = pc, size
		}
		if frame.size == 0 || frame.size > left {
			return hash
		}
		left -= frame.size
		pc = *(*uintptr)(unsafe.Pointer(getg().stack.hi - left - goarch.PtrSize))
	}
}
`

// writeStackHash lets the kit recognise a stack without reading it. Without it, runs are slower.
func (h *hooks) writeStackHash() error {
	if h.missing.stackHash {
		return nil
	}
	return h.copyAs(filepath.Join(h.root, "src", "runtime", stackFile), stackHash)
}
