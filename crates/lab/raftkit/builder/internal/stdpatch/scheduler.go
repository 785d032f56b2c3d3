package stdpatch

import (
	"os"
	"path/filepath"
	"strings"

	"raftkit/builder/internal/source"
)

// On a real machine, another CPU picks up a woken goroutine within microseconds. WebAssembly is
// single-threaded, so the waker keeps running until it blocks, and some solutions never elect a
// leader as a result. The kit therefore patches a copy of Go's scheduler in two places.

// The code in runtime/proc.go that marks a goroutine runnable.
const (
	readyFuncStart = "\nfunc ready(gp *g, traceskip int, next bool) {\n"
	readyFuncEnd   = "\twakep()\n\treleasem(mp)\n"
)

// The code in runtime/preempt.go that decides whether a goroutine may be preempted.
const canPreemptFuncStart = "\nfunc canPreemptM(mp *m) bool {\n\treturn "

const schedulerVariables = `
// raftkitWake is the probability, in percent, that a goroutine yields after waking another.
//
//go:linkname raftkitWake
var raftkitWake uint32

// raftkitNoPreempt is 1 while the kit has disabled preemption of the current goroutine.
//
//go:linkname raftkitNoPreempt
var raftkitNoPreempt uint32

// raftkitGoroutine returns the ID of the current goroutine.
//
//go:linkname raftkitGoroutine
var raftkitGoroutine = func() uint64 { return getg().goid }

// raftkitNextGoroutine returns a lower bound for the IDs of future goroutines.
//
//go:linkname raftkitNextGoroutine
var raftkitNextGoroutine = func() uint64 { return getg().m.p.ptr().goidcache }

// Each request starts new goroutines, and encoding the lab's messages needs a deep stack. Starting
// with a larger stack is faster than growing it.
func init() { debug.adaptivestackstart, startingStackSize = 0, 8<<10 }
`

const yieldAfterWakeSource = `	wakep()
	if self := mp.curg; raftkitWake != 0 && self != nil && randn(100) < raftkitWake {
		self.preempt, self.stackguard0 = true, stackPreempt
	}
	releasem(mp)
`

// PatchedFiles maps the paths of files in GOROOT to their new content.
type PatchedFiles map[string]string

// PatchScheduler patches both runtime files in goroot. It returns nil if the patch does not apply to
// this version of Go.
func PatchScheduler(goroot string) PatchedFiles {
	ready := filepath.Join(goroot, "src", "runtime", "proc.go")
	preempt := filepath.Join(goroot, "src", "runtime", "preempt.go")
	readyText, _ := os.ReadFile(ready)
	preemptText, _ := os.ReadFile(preempt)
	changed, ok := patchReadyFunc(source.NormalizeNewlines(string(readyText)))
	if !ok || !strings.Contains(string(preemptText), canPreemptFuncStart) {
		return nil
	}
	return PatchedFiles{
		ready: changed,
		preempt: strings.Replace(string(preemptText), canPreemptFuncStart,
			canPreemptFuncStart+"raftkitNoPreempt == 0 && ", 1),
	}
}

// patchReadyFunc patches proc.go if it contains the expected ready function.
func patchReadyFunc(text string) (changed string, ok bool) {
	begin := strings.Index(text, readyFuncStart)
	if begin < 0 {
		return "", false
	}
	end := strings.Index(text[begin:], readyFuncEnd)
	if end < 0 || strings.Contains(text[begin:begin+end], "\n}") {
		return "", false
	}
	end += begin
	return text[:begin] + schedulerVariables + text[begin:end] + yieldAfterWakeSource +
		text[end+len(readyFuncEnd):], true
}
