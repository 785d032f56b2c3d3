package raftkit

import (
	"runtime"
	"strconv"
	"strings"
	"time"
)

// A worker is the goroutine that drives a store's peers. A healthy worker ticks regularly, so it is
// considered stalled if it makes no progress for stallTimeout.
type worker struct {
	goroutine uint64
	steps     int // a progress counter
	seen      int // steps at the last check
	since     time.Time
	isStalled bool
}

const stallTimeout = 2 * time.Second

// workers holds the worker of each store.
var workers = map[int]*worker{}

// recordProgress records that the replica's worker has made progress.
func (r *replica) recordProgress() {
	w := workers[r.store]
	if w == nil {
		var stack [64]byte
		id, _ := parseGoroutineHeader(string(stack[:runtime.Stack(stack[:], false)]))
		w = &worker{goroutine: id}
		workers[r.store] = w
	}
	w.steps++
	if w.isStalled {
		w.isStalled = false
		newLine().addInt("group", r.region).addInt("moves", r.store).write()
	}
}

// parseGoroutineHeader parses a stack header such as "goroutine 7 [chan send, 2 minutes]:".
func parseGoroutineHeader(stack string) (id uint64, state string) {
	number, rest, _ := strings.Cut(strings.TrimPrefix(stack, "goroutine "), " ")
	id, _ = strconv.ParseUint(number, 10, 64)
	state, _, _ = strings.Cut(strings.TrimPrefix(rest, "["), "]")
	state, _, _ = strings.Cut(state, ",")
	return id, state
}

// checkStalledWorkers traces which workers are stalled, and where. It is called on each client
// request.
func checkStalledWorkers() {
	now := time.Now()
	for store := range maxStores {
		w := workers[store]
		if w == nil {
			continue
		}
		if w.steps != w.seen || w.since.IsZero() {
			w.seen, w.since = w.steps, now
		}
		if !w.isStalled && now.Sub(w.since) > stallTimeout {
			w.isStalled = true
			w.traceStall(store, now.Sub(w.since))
		}
	}
}

// StoreStopping is called when a store is asked to stop. It traces the worker as stalled if the
// store does not stop within stallTimeout.
func StoreStopping(store uint64) {
	isChanging[int(store)] = true
	w := workers[int(store)]
	if w == nil || w.isStalled {
		return
	}
	go func() {
		time.Sleep(stallTimeout)
		if workers[int(store)] == w {
			w.isStalled = true
			w.traceStall(int(store), stallTimeout)
		}
	}()
}

// traceStall traces the line of the student's code where the worker is blocked, and the function
// called there.
func (w *worker) traceStall(store int, stalledFor time.Duration) {
	stack := goroutineStacks()[w.goroutine]
	calls := ""
	for _, frame := range parseFrames(stack) {
		_, name, inRaftstore := strings.Cut(frame.function, "/kv/raftstore.")
		_, inRaft, isRaft := strings.Cut(frame.function, "/raft.")
		if isRaft {
			name = inRaft
		}
		if inRaftstore || isRaft {
			if strings.HasPrefix(frame.line, "raft_worker.go") {
				return // it is idle, waiting for messages
			}
			kitLock.Lock()
			defer kitLock.Unlock()
			l := newLine().addInt("still", store).addInt("since", int(stalledFor/time.Microsecond))
			l = l.addText("state", goroutineState(stack)).addText("calls", calls)
			l.addText("at", frame.line).addText("in", shortFunctionName(name)).write()
			return
		}
		if strings.Contains(frame.function, "/kv/") {
			calls = shortFunctionName(stripDirs(frame.function))
		}
	}
}

// parseFrames returns the frames of a goroutine's stack, innermost first. Function names include
// the package's path.
func parseFrames(stack string) (frames []codeLine) {
	lines := strings.Split(stack, "\n")
	for i := 1; i+1 < len(lines); i += 2 {
		function := lines[i][:max(0, strings.LastIndexByte(lines[i], '('))]
		line, _, _ := strings.Cut(strings.TrimSpace(stripDirs(lines[i+1])), " ")
		frames = append(frames, codeLine{line: line, function: function})
	}
	return frames
}
