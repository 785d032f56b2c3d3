package raftkit

import "time"

// A direction identifies a one-way link by the IDs of its servers or stores.
type direction struct{ from, to int }

// messageControls holds the user's commands for links and for in-flight messages. Messages are
// keyed by request ID. A reply has the same ID as its request.
type messageControls struct {
	isCut     map[direction]bool
	postponed map[int]time.Duration
	held      map[int]chan struct{}
	isDropped map[int]bool
}

func newMessageControls() messageControls {
	return messageControls{isCut: map[direction]bool{}, postponed: map[int]time.Duration{},
		held: map[int]chan struct{}{}, isDropped: map[int]bool{}}
}

func isMessageCommand(name string) bool {
	return name == "hold" || name == "release" || name == "drop" || name == "postpone"
}

// applyCommand holds, postpones, drops or releases a message, and traces the change for the UI.
func (o messageControls) applyCommand(command string, call, delayUs int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	wait := o.held[call]
	switch {
	case command == "hold" && wait == nil:
		o.held[call] = make(chan struct{})
		newLine().addInt("rpc", call).addText("is", "held").write()
	case command == "postpone":
		o.postponed[call] += time.Duration(delayUs) * time.Microsecond
		newLine().addInt("rpc", call).addInt("later", delayUs).write()
	case command == "drop":
		o.isDropped[call] = true
		fallthrough
	case command == "release":
		if wait != nil {
			close(wait)
			delete(o.held, call)
			newLine().addInt("rpc", call).addText("is", "released").write()
		}
	}
}

// isDelayed reports whether a message is held or postponed.
func (o messageControls) isDelayed(call int) bool {
	return o.held[call] != nil || o.postponed[call] > 0
}

// waitWhileDelayed blocks while a message is held or postponed.
func (o messageControls) waitWhileDelayed(call int) {
	for o.isDelayed(call) {
		if wait := o.held[call]; wait != nil {
			<-wait
			continue
		}
		delay := o.postponed[call]
		delete(o.postponed, call)
		time.Sleep(delay)
	}
}
