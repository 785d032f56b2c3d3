package raftkit

import "reflect"

// outdated holds the requests whose replies arrived after the sender was reelected in a later term,
// keyed by the goroutine that handles the reply. The sender must ignore such a reply.
var outdated = map[uint64]*request{}

// handlesOutdated records the current goroutine if it is handling a stale reply.
func (r *request) handlesOutdated() {
	l := r.sender.layout
	if goroutine != nil && !r.isForVote && l != nil && l.match != nil && r.isOutdated() {
		r.match = r.sender.matchOf(r.to)
		outdated[goroutine()] = r
	}
}

// forgetOutdated is called when a goroutine sends its next request.
func forgetOutdated() {
	if len(outdated) > 0 {
		delete(outdated, goroutine())
	}
}

// MatchSet is called after a leader updates a follower's match index.
func MatchSet() {
	if len(outdated) == 0 || isAsking {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	own := outdated[goroutine()]
	for id, r := range outdated {
		old, s := r.match, r.sender
		if s.isKilled {
			delete(outdated, id)
			continue
		}
		r.match = s.matchOf(r.to)
		if r == own && r.match != old && r.isOutdated() {
			line := newLine().number("counted", r.to).number("of", r.term).number("by", s.id)
			line = line.number("life", s.life).number("term", s.reported.numbers[termPart])
			s.codeLine(line.number("match", r.match)).write()
		}
	}
}

// matchOf returns the leader's match index for a follower, or -1 if there is none.
func (s *Server) matchOf(follower int) int {
	match := s.layout.match.value(s.raft)
	if !match.IsValid() || follower >= match.Len() {
		return -1
	}
	return toInt(match.Index(follower))
}

// matchField finds the slice of match indexes.
func matchField(all []*field) *field {
	for _, f := range all {
		if f.kind == reflect.Slice && isInteger(f.goType.Elem().Kind()) && matchName.matches(f.name) {
			return f
		}
	}
	return nil
}
