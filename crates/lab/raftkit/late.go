package raftkit

import (
	"reflect"
	"runtime"
	"time"
)

// On a busy machine, goroutines go on late. That does harm only at certain moments: a reply comes
// when its server leads again, a request leaves when its entries have changed, or a snapshot
// reaches the service after newer entries. By chance alone such moments are rare, so the kit waits
// for them.

// A request of a server that has no reply yet.
type request struct {
	sender     *Server
	to         int
	term, vote int // of the sender when the request left
	isForVote  bool
	match      int // the receiver's last entry, as the sender believes, see MatchSet
}

// isOutdated tells whether the sender is a candidate or a leader again, in a newer term.
func (r *request) isOutdated() bool {
	now := &r.sender.reported.numbers
	if now[termPart] <= r.term {
		return false
	}
	if r.isForVote {
		return now[votePart] == r.vote && now[leadsPart] == 0
	}
	return now[leadsPart] == 1
}

// againMax is how long a reply waits at most until its sender leads again.
const againMax = time.Minute

// returnLate holds one reply of eight until it is outdated, or until its time is over. One other
// reply of each server waits longer if the server no longer leads: until it leads again.
func (r *request) returnLate(reply any) {
	if late <= 0 {
		return
	}
	s, wait, isLong := r.sender, 0, false
	if !r.isForVote && !s.hasLateReply && saysYes(reflect.ValueOf(reply)) {
		wait, isLong, s.hasLateReply = late, true, true
		defer func() { s.hasLateReply = false }()
	} else if randomBelow(8) == 0 {
		wait = randomBelow(late)
	}
	if wait == 0 {
		return
	}
	over := time.After(time.Duration(wait) * time.Microsecond)
	for !s.isKilled && !r.isOutdated() {
		select {
		case <-s.nextRole():
		case <-over:
			now := &s.reported.numbers
			if !isLong || now[termPart] == r.term && now[leadsPart] == 1 {
				return
			}
			isLong, over = false, time.After(againMax)
		}
	}
}

// saysYes tells whether a reply has a flag that is set, or none at all.
func saysYes(reply reflect.Value) bool {
	for reply.Kind() == reflect.Pointer || reply.Kind() == reflect.Interface {
		reply = reply.Elem()
	}
	hasFlag := false
	for i := 0; reply.Kind() == reflect.Struct && i < reply.NumField(); i++ {
		if flag := reply.Field(i); flag.Kind() == reflect.Bool {
			if flag.Bool() {
				return true
			}
			hasFlag = true
		}
	}
	return !hasFlag
}

// nextRole gives a channel that closes when the term or the role of a server changes.
func (s *Server) nextRole() <-chan struct{} {
	kitLock.Lock()
	defer kitLock.Unlock()
	if s.roleChanges == nil {
		s.roleChanges = make(chan struct{})
	}
	return s.roleChanges
}

// roleChanged wakes those who wait for the next role.
func (s *Server) roleChanged() {
	if s.roleChanges != nil {
		close(s.roleChanges)
		s.roleChanges = nil
	}
}

// changeStep is how often a request looks at its entries.
const changeStep = 10 * time.Millisecond

// leaveLate holds some requests if their entries are a part of the log, not a copy, until somebody
// has changed them there. At most one request of each server waits. It waits longer if the server
// no longer leads.
func (s *Server) leaveLate(args any) {
	if s.hasLateRequest {
		return
	}
	terms := s.termsOfShared(reflect.ValueOf(args))
	if terms == nil || randomBelow(4) != 0 {
		return
	}
	s.hasLateRequest = true
	defer func() { s.hasLateRequest = false }()
	before, term := terms(), s.reported.numbers[termPart]
	usual := time.Duration(late) * time.Microsecond
	for waited := time.Duration(0); waited < againMax && !s.isKilled; waited += changeStep {
		now := &s.reported.numbers
		isLeading := now[termPart] == term && now[leadsPart] == 1
		if terms() != before || isLeading && waited >= usual {
			return
		}
		time.Sleep(changeStep)
	}
}

// termsOfShared gives a function that reads the terms of a request's entries, as one number. It
// gives nil unless the entries lie in the log of their sender.
func (s *Server) termsOfShared(args reflect.Value) func() int {
	if s.layout == nil || !s.layout.log.isKnown() || s.layout.log.isMap {
		return nil
	}
	if args.Kind() == reflect.Pointer || args.Kind() == reflect.Interface {
		args = args.Elem()
	}
	log := s.layout.log
	header := (*[3]uintptr)(log.field.address(s.raft))
	for i := 0; header != nil && args.Kind() == reflect.Struct && i < args.NumField(); i++ {
		entries := args.Field(i)
		if entries.Type() != log.field.goType || entries.Len() == 0 {
			continue
		}
		first, length := entries.UnsafePointer(), entries.Len()
		size := log.field.goType.Elem().Size()
		if uintptr(first)-header[0] >= header[2]*size {
			return nil
		}
		return func() (all int) {
			for i := range length {
				if entry := log.entry.at(first, i); entry != nil {
					all = all*31 + log.entry.term.int(entry)
				}
			}
			runtime.KeepAlive(entries)
			return all
		}
	}
	return nil
}

// ApplyBegins is called before a server sends to a channel that may be its apply channel. If the
// service lacks the server's snapshot, one of two senders waits until another one overtakes it.
// Where one goroutine sends everything, nobody does.
func ApplyBegins(applyCh any) {
	if late <= 0 {
		return
	}
	s := lateApplier(applyCh)
	if s == nil {
		return
	}
	defer func() { s.hasLateApply = false }()
	before, most := s.delivered, time.Duration(late/4)*time.Microsecond
	for waited := time.Duration(0); waited < most; waited += changeStep {
		if s.isKilled || s.delivered != before {
			return
		}
		time.Sleep(changeStep)
	}
}

// lateApplier gives the server of an apply channel if its sender is to wait, or nil. Under the
// server's lock, nobody could overtake the sender.
func lateApplier(applyCh any) *Server {
	kitLock.Lock()
	defer kitLock.Unlock()
	s := appliers[addressOf(applyCh)]
	if s == nil || s.hasLateApply || s.main != nil && s.main.IsHeld {
		return nil
	}
	if s.delivered >= s.log.snapshot || randomBelow(2) != 0 {
		return nil
	}
	s.hasLateApply = true
	return s
}
