package tinykv

import (
	"runtime"
	"strings"
	"time"

	"raftkit/internal/callstack"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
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
		id, _ := callstack.ParseGoroutineHeader(string(stack[:runtime.Stack(stack[:], false)]))
		w = &worker{goroutine: id}
		workers[r.store] = w
	}
	w.steps++
	if w.isStalled {
		w.isStalled = false
		trace.NewLine().AddInt("group", r.region).AddInt("moves", r.store).Write()
	}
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
	stack := callstack.GoroutineStacks()[w.goroutine]
	calls := ""
	for _, frame := range callstack.ParseFrames(stack) {
		_, name, inRaftstore := strings.Cut(frame.Function, "/kv/raftstore.")
		_, inRaft, isRaft := strings.Cut(frame.Function, "/raft.")
		if isRaft {
			name = inRaft
		}
		if inRaftstore || isRaft {
			if strings.HasPrefix(frame.Line, "raft_worker.go") {
				return // it is idle, waiting for messages
			}
			sched.KitLock.Lock()
			defer sched.KitLock.Unlock()
			l := trace.NewLine().AddInt("still", store).AddInt("since", int(stalledFor/time.Microsecond))
			l = l.AddText("state", callstack.GoroutineState(stack)).AddText("calls", calls)
			l.AddText("at", frame.Line).AddText("in", callstack.ShortFunctionName(name)).Write()
			return
		}
		if strings.Contains(frame.Function, "/kv/") {
			calls = callstack.ShortFunctionName(callstack.StripDirs(frame.Function))
		}
	}
}
