package main

import (
	"os"
	"path/filepath"
	"strings"
)

// On a real machine, another CPU picks up a woken goroutine within microseconds. WebAssembly is
// single-threaded, so the waker keeps running until it blocks, and some solutions never elect a
// leader as a result. The kit therefore patches a copy of Go's scheduler in two places.

// The code in runtime/proc.go that marks a goroutine runnable.
const (
	readyBegins = "\nfunc ready(gp *g, traceskip int, next bool) {\n"
	readyEnds   = "\twakep()\n\treleasem(mp)\n"
)

// The code in runtime/preempt.go that decides whether a goroutine may be preempted.
const canPreempt = "\nfunc canPreemptM(mp *m) bool {\n\treturn "

const schedulerVariables = `
// raftkitWake is how many of 100 times whoever wakes a goroutine lets others run at his next call.
//
//go:linkname raftkitWake
var raftkitWake uint32

// raftkitKept is 1 while no other goroutine may run.
//
//go:linkname raftkitKept
var raftkitKept uint32

// raftkitGoroutine gives the number of the goroutine that runs.
//
//go:linkname raftkitGoroutine
var raftkitGoroutine = func() uint64 { return getg().goid }

// Each request needs new goroutines, and the messages of the lab need a deep stack. To copy a stack
// that grows takes more time than to begin with a larger one.
func init() { debug.adaptivestackstart, startingStackSize = 0, 8<<10 }
`

const letOthersRun = `	wakep()
	if self := mp.curg; raftkitWake != 0 && self != nil && randn(100) < raftkitWake {
		self.preempt, self.stackguard0 = true, stackPreempt
	}
	releasem(mp)
`

// writeScheduler writes the patched copies of both runtime files.
func (h *hooks) writeScheduler() error {
	folder := filepath.Join(h.root, "src", "runtime")
	ready, preempt := filepath.Join(folder, "proc.go"), filepath.Join(folder, "preempt.go")
	readyText, _ := os.ReadFile(ready)
	preemptText, _ := os.ReadFile(preempt)
	changed, ok := changeReady(plainLines(string(readyText)))
	if h.missing.scheduler || !ok || !strings.Contains(string(preemptText), canPreempt) {
		h.notes = append(h.notes, "this version of Go has another scheduler. "+
			"Goroutines run in fewer orders, and some solutions never elect a leader.")
		return nil
	}
	if err := h.copyAs(ready, changed); err != nil {
		return err
	}
	return h.copyAs(preempt, strings.Replace(string(preemptText), canPreempt,
		canPreempt+"raftkitKept == 0 && ", 1))
}

// changeReady patches proc.go if it contains the expected ready function.
func changeReady(text string) (changed string, ok bool) {
	begin := strings.Index(text, readyBegins)
	if begin < 0 {
		return "", false
	}
	end := strings.Index(text[begin:], readyEnds)
	if end < 0 || strings.Contains(text[begin:begin+end], "\n}") {
		return "", false
	}
	end += begin
	return text[:begin] + schedulerVariables + text[begin:end] + letOthersRun +
		text[end+len(readyEnds):], true
}
