package raftkit

import (
	"bytes"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// A worker is the goroutine of a store that changes its peers. It stands still if it does nothing
// for some time although it has to tick.
type worker struct {
	goroutine int
	steps     int // how often it has changed a peer
	seen      int // the same at the last look
	since     time.Time
	isStill   bool
}

const stillTime = 2 * time.Second

// workers has that of each store.
var workers = map[int]*worker{}

// works is called when a worker changes a peer.
func (r *replica) works() {
	w := workers[r.store]
	if w == nil {
		w = &worker{}
		workers[r.store] = w
	}
	if w.steps++; w.isStill {
		w.isStill = false
		newLine().number("group", r.region).number("moves", r.store).write()
	}
	if w.goroutine == 0 {
		var stack [64]byte
		w.goroutine, _ = goroutineIn(stack[:runtime.Stack(stack[:], false)])
	}
}

// goroutineIn reads "goroutine 7 [chan send, 2 minutes]:".
func goroutineIn(stack []byte) (id int, state string) {
	text, _ := strings.CutPrefix(string(stack), "goroutine ")
	number, rest, _ := strings.Cut(text, " ")
	id, _ = strconv.Atoi(number)
	state, _, _ = strings.Cut(strings.TrimPrefix(rest, "["), "]")
	state, _, _ = strings.Cut(state, ",")
	return id, state
}

// lookAtWorkers is called when a client asks. It tells which workers stand still, and where.
func lookAtWorkers() {
	now := time.Now()
	for store := range storesMax {
		w := workers[store]
		if w == nil {
			continue
		}
		if w.steps != w.seen || w.since.IsZero() {
			w.seen, w.since = w.steps, now
		}
		if !w.isStill && now.Sub(w.since) > stillTime {
			w.isStill = true
			w.tell(store, now.Sub(w.since))
		}
	}
}

// StoreStops is called when a store should end its work. It waits for its worker.
func StoreStops(store uint64) {
	isChanging[int(store)] = true
	w := workers[int(store)]
	if w == nil || w.isStill {
		return
	}
	go func() {
		time.Sleep(stillTime)
		if workers[int(store)] == w {
			w.isStill = true
			w.tell(int(store), stillTime)
		}
	}()
}

// tell names the line of the student at which the worker waits, and what he calls there.
func (w *worker) tell(store int, still time.Duration) {
	stacks := make([]byte, 1<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	for _, stack := range bytes.Split(stacks, []byte("\n\n")) {
		id, state := goroutineIn(stack)
		if id != w.goroutine {
			continue
		}
		calls := ""
		lines := strings.Split(string(stack), "\n")
		for i := 1; i+1 < len(lines); i += 2 {
			function := lines[i][:max(0, strings.LastIndexByte(lines[i], '('))]
			file, _, _ := strings.Cut(strings.TrimSpace(afterSlash(lines[i+1])), " ")
			_, name, isOfStore := strings.Cut(function, "/kv/raftstore.")
			_, inRaft, isOfRaft := strings.Cut(function, "/raft.")
			if isOfRaft {
				name = inRaft
			}
			if isOfStore || isOfRaft {
				if strings.HasPrefix(file, "raft_worker.go") {
					return // it waits for messages
				}
				kitLock.Lock()
				defer kitLock.Unlock()
				l := newLine().number("still", store).number("since", int(still/time.Microsecond))
				l = l.text("state", state).text("calls", calls)
				l.text("at", file).text("in", functionName(name)).write()
				return
			}
			if strings.Contains(function, "/kv/") {
				calls = functionName(afterSlash(function))
			}
		}
		return
	}
}
