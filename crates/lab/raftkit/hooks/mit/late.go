package mit

import (
	"reflect"
	"runtime"
	"time"

	"raftkit/internal/changes"
	"raftkit/internal/inspect"
	"raftkit/internal/sched"
)

// On a busy machine, goroutines can be scheduled late. Such a delay exposes bugs only in specific
// interleavings: a reply arrives after the requester is reelected, a request is sent after its
// entries have changed, or a snapshot reaches the service after newer entries. Random delays rarely
// produce these interleavings, so the kit holds messages until they occur.

// A request is a server's RPC that is awaiting its reply.
type request struct {
	sender        *Server
	to            int
	term, vote    int // the sender's state when it sent the request
	isVoteRequest bool
	match         int // the sender's match index for the receiver; see MatchSet
	isInHandler   bool
}

// isOutdated reports whether the sender has moved to a later term and again has the role (candidate
// or leader) in which it sent the request, so that it could mistake the reply for a current one.
func (r *request) isOutdated() bool {
	now := &r.sender.reported.numbers
	if now[changes.TermPart] <= r.term {
		return false
	}
	if r.isVoteRequest {
		return now[changes.VotePart] == r.vote && now[changes.LeaderPart] == 0
	}
	return now[changes.LeaderPart] == 1
}

// traceDelay reports a delay that the kit has injected, because nothing else in the trace shows it.
func (s *Server) traceDelay(kind string) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if !s.isKilled {
		s.newLine().AddInt("delays", s.id).AddText("what", kind).Write()
	}
}

// maxReelectionWait is the maximum time that a message is held while waiting for its sender's
// reelection.
const maxReelectionWait = time.Minute

// delayReply holds one in eight replies until the reply is outdated or a random delay expires. In
// addition, one successful reply per server is held for the maximum delay. If the server loses
// leadership in the meantime, that reply is held until the server is reelected.
func (r *request) delayReply(reply any) {
	if sched.MaxExtraDelay <= 0 {
		return
	}
	s := r.sender
	wait := 0
	isLong := false
	if !r.isVoteRequest && !s.hasLateReply && isSuccessReply(inspect.DerefValue(reflect.ValueOf(reply))) {
		wait = sched.MaxExtraDelay
		isLong = true
		s.hasLateReply = true
		defer func() { s.hasLateReply = false }()
	} else if sched.RandomBelow(8) == 0 {
		wait = sched.RandomBelow(sched.MaxExtraDelay)
	}
	if wait == 0 {
		return
	}
	defer func() {
		if r.isOutdated() {
			s.traceDelay("reply")
		}
	}()
	timeout := time.After(time.Duration(wait) * time.Microsecond)
	for !s.isKilled && !r.isOutdated() && sched.MaxExtraDelay > 0 {
		select {
		case <-s.roleChangeChan():
		case <-timeout:
			now := &s.reported.numbers
			if !isLong || now[changes.TermPart] == r.term && now[changes.LeaderPart] == 1 {
				return
			}
			isLong = false
			timeout = time.After(maxReelectionWait)
		}
	}
}

// isSuccessReply reports whether a reply has a bool field that is true, or has no bool fields.
func isSuccessReply(reply reflect.Value) bool {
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

// roleChangeChan returns a channel that is closed when the server's term or role changes.
func (s *Server) roleChangeChan() <-chan struct{} {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if s.roleChanges == nil {
		s.roleChanges = make(chan struct{})
	}
	return s.roleChanges
}

// NotifyRoleChange wakes the goroutines that are waiting on roleChangeChan.
func (s *Server) NotifyRoleChange() {
	if s.roleChanges != nil {
		close(s.roleChanges)
		s.roleChanges = nil
	}
}

// changePollInterval is the interval at which the kit checks whether to release a held message.
const changePollInterval = 10 * time.Millisecond

// delayRequest randomly delays a request whose entries share memory with the sender's log, to
// expose solutions that do not copy them. The delay ends early if the entries are overwritten, and
// is extended if the sender loses leadership. At most one request per server is delayed at a time.
func (s *Server) delayRequest(args any) {
	if s.hasLateRequest {
		return
	}
	terms := s.newAliasedEntriesHasher(reflect.Indirect(reflect.ValueOf(args)))
	if terms == nil || sched.RandomBelow(4) != 0 {
		return
	}
	s.hasLateRequest = true
	defer func() { s.hasLateRequest = false }()
	before := terms()
	term := s.reported.numbers[changes.TermPart]
	normalDelay := time.Duration(sched.MaxExtraDelay) * time.Microsecond
	for waited := time.Duration(0); waited < maxReelectionWait; waited += changePollInterval {
		if s.isKilled || sched.MaxExtraDelay <= 0 {
			return
		}
		now := &s.reported.numbers
		isLeading := now[changes.TermPart] == term && now[changes.LeaderPart] == 1
		if terms() != before {
			s.traceDelay("request")
			return
		}
		if isLeading && waited >= normalDelay {
			return
		}
		time.Sleep(changePollInterval)
	}
}

// newAliasedEntriesHasher returns a function that hashes the terms of a request's entries. It
// returns nil unless the entries alias the sender's log.
func (s *Server) newAliasedEntriesHasher(args reflect.Value) func() int {
	if s.layout == nil || !s.layout.Log.IsReadable() || s.layout.Log.IsMap {
		return nil
	}
	log := s.layout.Log
	header := (*[3]uintptr)(log.Field.Address(s.raft))
	for i := 0; header != nil && args.Kind() == reflect.Struct && i < args.NumField(); i++ {
		entries := args.Field(i)
		if entries.Type() != log.Field.GoType || entries.Len() == 0 {
			continue
		}
		first, length := entries.UnsafePointer(), entries.Len()
		size := log.Field.GoType.Elem().Size()
		if uintptr(first)-header[0] >= header[2]*size {
			return nil
		}
		return func() (all int) {
			for i := range length {
				if entry := log.Entry.EntryAt(first, i); entry != nil {
					all = all*31 + log.Entry.Term.ReadInt(entry)
				}
			}
			runtime.KeepAlive(entries)
			return all
		}
	}
	return nil
}

// BeforeApplySend is called before a server sends on a channel that may be its apply channel. If
// the service has not received the server's snapshot yet, the send is delayed with a probability of
// 50%, so that a send from another goroutine can overtake it. This cannot reorder messages if a
// single goroutine sends all of them.
func BeforeApplySend(applyCh any) {
	if sched.MaxExtraDelay <= 0 {
		return
	}
	s := pickServerForApplyDelay(applyCh)
	if s == nil {
		return
	}
	defer func() { s.hasLateApply = false }()
	s.traceDelay("apply")
	before := s.delivered
	maxWait := time.Duration(sched.MaxExtraDelay/4) * time.Microsecond
	for waited := time.Duration(0); waited < maxWait; waited += changePollInterval {
		if s.isKilled || s.delivered != before {
			return
		}
		time.Sleep(changePollInterval)
	}
}

// pickServerForApplyDelay decides whether to delay a send on applyCh. It returns the server that
// owns the channel if so, and nil otherwise. A send under the server's lock is never delayed,
// because no other send could overtake it.
func pickServerForApplyDelay(applyCh any) *Server {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	s := serversByApplyCh[addressOf(applyCh)]
	if s == nil || s.hasLateApply || s.isMainHeld() {
		return nil
	}
	if s.delivered >= s.log.Snapshot || sched.RandomBelow(2) != 0 {
		return nil
	}
	s.hasLateApply = true
	return s
}
