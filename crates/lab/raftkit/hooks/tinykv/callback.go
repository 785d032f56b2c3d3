package tinykv

import (
	"time"

	"raftkit/internal/callstack"
	"raftkit/internal/sched"
)

// A Callback tracks a TinyKV request until the store responds. The builder adds it as a field to
// the course's struct of the same name.
type Callback struct {
	replica *replica // nil unless a client sent a single-command request
	command int
	// responded and stack record the time and call stack of the first response.
	responded time.Time
	stack     *callstack.Stack
}

// A Response summarizes the response that a store passes to Callback.Done.
type Response struct {
	// IsSuccess is false if the response is an error or is missing.
	IsSuccess, HasHeader, HasTxn bool
	Results                      int
	Command                      int // command type of the last result
}

// maxStoreCallers is the maximum number of callers traced for a response.
const maxStoreCallers = 2

// cmdTypeSnap is the value of CmdType_Snap in TinyKV's protocol.
const cmdTypeSnap = 5

// Sent is called when a client sends a request with a single command.
func (c *Callback) Sent(store, region uint64, command int) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	*c = Callback{replica: findReplica(int(store), int(region)), command: command}
}

// Done is called for each response. Only duplicate and malformed responses are traced.
func (c *Callback) Done(response Response) {
	if c.replica == nil {
		return
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	stack := callstack.Capture(2)
	flaw := "second"
	if c.responded.IsZero() {
		c.responded = time.Now()
		c.stack = stack
		flaw = response.invalidReason(c.command)
	} else {
		ago := int(time.Since(c.responded).Microseconds())
		appendStoreFrame(c.replica.newTraceLine("responds").AddInt("ago", ago), c.stack).Write()
	}
	if flaw != "" {
		l := appendStoreFrame(c.replica.newTraceLine("responds").AddText("flaw", flaw), stack)
		l.AddCallers(storeCallers(stack)).Write()
	}
}

// storeCallers returns the call sites that led to the innermost function of the student's
// raftstore, nearest first.
func storeCallers(stack *callstack.Stack) []string {
	var lines []string
	for _, pc := range stack.PCs {
		if site := callstack.ResolveCallSite(pc); site.IsInRaftstore && len(lines) <= maxStoreCallers {
			lines = append(lines, site.Line)
		}
	}
	return lines[min(1, len(lines)):]
}

// invalidReason returns the reason why the TinyKV tester cannot use a response, or "" if it is
// valid.
func (r Response) invalidReason(command int) string {
	switch {
	case !r.IsSuccess:
	case !r.HasHeader:
		return "header"
	case r.Results != 1 || r.Command != command:
		return "results"
	case command == cmdTypeSnap && !r.HasTxn:
		return "txn"
	}
	return ""
}
