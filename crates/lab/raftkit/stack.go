package raftkit

import (
	"runtime"
	_ "unsafe" // for linkname
)

// A callStack has the calls that led to a line, the newest first. Equal stacks share one value, so
// what follows from them is computed once.
type callStack struct {
	pcs []uintptr
	// callers is what the function of this name gives, once somebody has asked.
	callers *string
}

// framesMax is how many calls a callStack has at most.
const framesMax = 16

// stackHash is equal for equal stacks. The builder adds it to Go's runtime.
// If that fails, it is nil.
//
//go:linkname stackHash runtime.raftkitStackHash
var stackHash func() uint64

// knownStacks has each one by its hash. Go needs an eighth of a run to read the same few hundred
// stacks again and again.
var knownStacks = map[uint64]*callStack{}

// stackAbove gives the stack without its newest calls: with 1, it begins at the caller's caller.
// The caller holds kitLock.
func stackAbove(skip int) *callStack {
	var hash uint64
	if stackHash != nil {
		hash = stackHash()
		if known := knownStacks[hash]; known != nil {
			return known
		}
	}
	pcs := make([]uintptr, framesMax)
	stack := &callStack{pcs: pcs[:runtime.Callers(skip+2, pcs)]}
	knownStacks[hash] = stack
	return stack
}

// via names the lines that called the student's newest function. A program has only one "home".
func (s *callStack) via(home string) string {
	if s.callers == nil {
		lines := callers(home, s.pcs)
		s.callers = &lines
	}
	return *s.callers
}
