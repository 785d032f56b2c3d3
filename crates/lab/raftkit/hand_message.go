package raftkit

import "time"

// messageOrders holds the user's commands for in-flight messages, keyed by request ID. A reply has
// the same ID as its request.
type messageOrders struct {
	postponed map[int]time.Duration
	held      map[int]chan struct{}
	isDropped map[int]bool
}

func newMessageOrders() messageOrders {
	return messageOrders{map[int]time.Duration{}, map[int]chan struct{}{}, map[int]bool{}}
}

func isMessageOrder(name string) bool {
	return name == "hold" || name == "release" || name == "drop" || name == "postpone"
}

// handle holds, postpones, drops or releases a message, and traces the change for the UI.
func (o messageOrders) handle(order string, call, longerUs int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	wait := o.held[call]
	switch {
	case order == "hold" && wait == nil:
		o.held[call] = make(chan struct{})
		newLine().number("rpc", call).text("is", "held").write()
	case order == "postpone":
		o.postponed[call] += time.Duration(longerUs) * time.Microsecond
		newLine().number("rpc", call).number("later", longerUs).write()
	case order == "drop":
		o.isDropped[call] = true
		fallthrough
	case order == "release":
		if wait != nil {
			close(wait)
			delete(o.held, call)
			newLine().number("rpc", call).text("is", "released").write()
		}
	}
}

// detains reports whether a message is held or postponed.
func (o messageOrders) detains(call int) bool {
	return o.held[call] != nil || o.postponed[call] > 0
}

// await blocks while a message is held or postponed.
func (o messageOrders) await(call int) {
	for o.detains(call) {
		if wait := o.held[call]; wait != nil {
			<-wait
			continue
		}
		longer := o.postponed[call]
		delete(o.postponed, call)
		time.Sleep(longer)
	}
}
