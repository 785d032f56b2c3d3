package callstack

import (
	"runtime"
	_ "unsafe" // for linkname
)

// A Stack holds the program counters of a stack, innermost first. Equal stacks share one value,
// so derived data is computed only once.
type Stack struct {
	PCs []uintptr
	// callers caches the result of CallSites.
	callers *string
}

// maxFrames is the maximum number of frames in a Stack.
const maxFrames = 16

// stackHash returns a hash of the current stack. The builder adds this function to Go's runtime.
// The variable is nil if that patch fails.
//
//go:linkname stackHash runtime.raftkitStackHash
var stackHash func() uint64

// knownStacks caches stacks by hash. Without it, an eighth of the run time is spent unwinding the
// same few hundred stacks.
var knownStacks = map[uint64]*Stack{}

// Capture returns the current stack without its innermost skip frames. If skip is 1, the stack
// starts at the caller's caller. The caller must hold sched.KitLock.
func Capture(skip int) *Stack {
	var hash uint64
	if stackHash != nil {
		hash = stackHash()
		if known := knownStacks[hash]; known != nil {
			return known
		}
	}
	pcs := make([]uintptr, maxFrames)
	stack := &Stack{PCs: pcs[:runtime.Callers(skip+2, pcs)]}
	knownStacks[hash] = stack
	return stack
}

// CallSites returns the call sites that led to the innermost student function. The result can be
// cached because PkgPrefix is constant within a program.
func (s *Stack) CallSites(pkgPrefix string) string {
	if s.callers == nil {
		lines := formatCallers(pkgPrefix, s.PCs)
		s.callers = &lines
	}
	return *s.callers
}
