package stdpatch

import "path/filepath"

// StackHashFile is the file that the kit adds to Go's runtime.
const StackHashFile = "raftkit_stack.go"

// stackHashSource is the source of a function that hashes the return addresses of all frames. In
// WebAssembly, each return address is stored directly above its frame, whose size is determined by
// the program counter.
const stackHashSource = `package runtime

import (
	"internal/abi"
	"internal/goarch"
	"internal/runtime/sys"
	"unsafe"
)

// raftkitFrames caches frame sizes, including the return address. The outermost frame has size 0.
var raftkitFrames [4093]struct{ pc, size uintptr }

//go:linkname raftkitStackHash
var raftkitStackHash = func() (hash uint64) {
	// Any call can move the stack, so track the offset from its top instead of a pointer.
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

// AddStackHash adds a function to Go's runtime that hashes the current call stack, so that
// the kit can recognize a stack without a full traceback. This is only an optimization.
func AddStackHash(goroot string) PatchedFiles {
	return PatchedFiles{filepath.Join(goroot, "src", "runtime", StackHashFile): stackHashSource}
}
