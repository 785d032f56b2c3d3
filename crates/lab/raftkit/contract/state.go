package contract

import (
	"cmp"
	"reflect"
)

// The values of TinyKV's StateType.
const follower, candidate, leader = 0, 1, 2

// The values of TinyKV's MessageType. Those from msgAppend to msgHeartbeatResponse carry a term.
const (
	msgHup = iota
	msgBeat
	msgPropose
	msgAppend
	msgAppendResponse
	msgRequestVote
	msgRequestVoteResponse
	msgSnapshot
	msgHeartbeat
	msgHeartbeatResponse
	_
	msgTransferLeader
	msgTimeoutNow
)

type position struct{ index, term uint64 }

type message struct {
	kind, from, to, term, commit uint64
	previous, snapshot           position
	entries                      []position
	reject                       bool
}

type progress struct{ match, next uint64 }

// state is a copy of the fields of Raft that the course's skeleton declares.
type state struct {
	id, term, vote, lead, role, transferee uint64
	commit, applied, stabled, last         uint64
	entries                                []position
	// terms holds the term of each entry. For the last index, it is the result of RaftLog.Term.
	terms map[uint64]uint64
	peers map[uint64]progress
	sent  []message
}

// field follows pointers and field names from v. The result is invalid if one of them is missing.
// Reflection lets the kit compile even if the student has removed a field.
func field(v reflect.Value, path ...string) reflect.Value {
	for _, name := range path {
		if v = reflect.Indirect(v); v.Kind() == reflect.Struct {
			v = v.FieldByName(name)
		}
	}
	return v
}

func number(v reflect.Value, path ...string) uint64 {
	if v = field(v, path...); v.CanInt() {
		return uint64(v.Int())
	} else if v.CanUint() {
		return v.Uint()
	}
	return 0
}

func readSlice[T any](slice reflect.Value, read func(reflect.Value) T) (all []T) {
	for i := range slice.Len() {
		all = append(all, read(slice.Index(i)))
	}
	return all
}

func readPosition(v reflect.Value) position {
	return position{number(v, "Index"), number(v, "Term")}
}

func readMessage(v reflect.Value) message {
	return message{number(v, "MsgType"), number(v, "From"), number(v, "To"), number(v, "Term"),
		number(v, "Commit"), position{number(v, "Index"), number(v, "LogTerm")},
		readPosition(field(v, "Snapshot", "Metadata")),
		readSlice(field(v, "Entries"), readPosition), field(v, "Reject").Bool()}
}

// readState reads a Raft. It panics if the student's accessors do.
func readState(raft reflect.Value) state {
	log := field(raft, "RaftLog")
	accessors := log.Interface().(interface {
		LastIndex() uint64
		Term(uint64) (uint64, error)
	})
	s := state{number(raft, "id"), number(raft, "Term"), number(raft, "Vote"), number(raft, "Lead"),
		number(raft, "State"), number(raft, "leadTransferee"), number(log, "committed"),
		number(log, "applied"), number(log, "stabled"), accessors.LastIndex(),
		readSlice(field(log, "entries"), readPosition), map[uint64]uint64{}, map[uint64]progress{},
		readSlice(field(raft, "msgs"), readMessage)}
	for _, entry := range s.entries {
		s.terms[entry.index] = entry.term
	}
	if s.last > 0 {
		s.terms[s.last], _ = accessors.Term(s.last)
	}
	for peers := field(raft, "Prs").MapRange(); peers.Next(); {
		s.peers[peers.Key().Uint()] = progress{number(peers.Value(), "Match"),
			number(peers.Value(), "Next")}
	}
	return s
}

// hasMajority reports whether more than half of the peers satisfy a condition.
func (s state) hasMajority(satisfies func(id uint64) bool) bool {
	count := 0
	for id := range s.peers {
		if satisfies(id) {
			count++
		}
	}
	return 2*count > len(s.peers)
}

// isAsNewAs reports whether a log that ends at p is at least as up to date as one that ends at q.
func (p position) isAsNewAs(q position) bool {
	return cmp.Or(cmp.Compare(p.term, q.term), cmp.Compare(p.index, q.index)) >= 0
}
