package raftkit

import "time"

// A Callback follows one request to a TinyKV until the store responds. The course's struct of this
// name has it in a field.
type Callback struct {
	replica *replica // nil unless a client has sent one command with it
	command int
	// responded and stack are those of the first response.
	responded time.Time
	stack     *callStack
}

// A Response is what a store gives to Callback.Done.
type Response struct {
	// IsSuccess is false for an error, and for no response at all.
	IsSuccess, HasHeader, HasTxn bool
	Results                      int
	Command                      int // of the last result
}

// snapCommand is the number of CmdType_Snap in the course's protocol.
const snapCommand = 5

// Sent is called when a client sends a request with one command.
func (c *Callback) Sent(store, region uint64, command int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	*c = Callback{replica: replicaOn(int(store), int(region)), command: command}
}

// Done is called for each response. The trace has only those that cannot be right.
func (c *Callback) Done(response Response) {
	if c.replica == nil {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	stack, flaw := stackAbove(2), "second"
	if c.responded.IsZero() {
		c.responded, c.stack = time.Now(), stack
		flaw = response.flaw(c.command)
	} else {
		ago := int(time.Since(c.responded).Microseconds())
		c.replica.begin("responds").number("ago", ago).storeCode(c.stack).write()
	}
	if flaw != "" {
		c.replica.begin("responds").text("flaw", flaw).storeCode(stack).write()
	}
}

// flaw tells why the course's tester cannot use a response. It is empty for a good one.
func (r Response) flaw(command int) string {
	switch {
	case !r.IsSuccess:
	case !r.HasHeader:
		return "header"
	case r.Results != 1 || r.Command != command:
		return "results"
	case command == snapCommand && !r.HasTxn:
		return "txn"
	}
	return ""
}
