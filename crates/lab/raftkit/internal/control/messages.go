package control

import (
	"time"

	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A Direction identifies a one-way link by the IDs of its servers or stores.
type Direction struct{ From, To int }

// Messages holds the user's commands for links and for in-flight messages. Messages are
// keyed by request ID. A reply has the same ID as its request.
type Messages struct {
	IsCut     map[Direction]bool
	postponed map[int]time.Duration
	held      map[int]chan struct{}
	IsDropped map[int]bool
}

// NewMessages returns controls that let every message through.
func NewMessages() Messages {
	return Messages{IsCut: map[Direction]bool{}, postponed: map[int]time.Duration{},
		held: map[int]chan struct{}{}, IsDropped: map[int]bool{}}
}

// IsMessageCommand reports whether ApplyCommand handles the named command.
func IsMessageCommand(name string) bool {
	return name == "hold" || name == "release" || name == "drop" || name == "postpone"
}

// ApplyCommand holds, postpones, drops or releases a message, and traces the change for the UI.
func (o Messages) ApplyCommand(command string, call, delayUs int) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	wait := o.held[call]
	switch {
	case command == "hold" && wait == nil:
		o.held[call] = make(chan struct{})
		trace.NewLine().AddInt("rpc", call).AddText("is", "held").Write()
	case command == "postpone":
		o.postponed[call] += time.Duration(delayUs) * time.Microsecond
		trace.NewLine().AddInt("rpc", call).AddInt("later", delayUs).Write()
	case command == "drop":
		o.IsDropped[call] = true
		fallthrough
	case command == "release":
		if wait != nil {
			close(wait)
			delete(o.held, call)
			trace.NewLine().AddInt("rpc", call).AddText("is", "released").Write()
		}
	}
}

// IsDelayed reports whether a message is held or postponed.
func (o Messages) IsDelayed(call int) bool {
	return o.held[call] != nil || o.postponed[call] > 0
}

// WaitWhileDelayed blocks while a message is held or postponed.
func (o Messages) WaitWhileDelayed(call int) {
	for o.IsDelayed(call) {
		if wait := o.held[call]; wait != nil {
			<-wait
			continue
		}
		delay := o.postponed[call]
		delete(o.postponed, call)
		time.Sleep(delay)
	}
}
