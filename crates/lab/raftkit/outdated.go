package raftkit

import "reflect"

// outdated has requests whose answers came when their sender led again in a newer term, by the
// goroutine that has the answer. Such an answer must not count.
var outdated = map[uint64]*request{}

// handlesOutdated remembers that this goroutine has an outdated answer.
func (r *request) handlesOutdated() {
	l := r.sender.layout
	if goroutine != nil && !r.isForVote && l != nil && l.match != nil && r.isOutdated() {
		r.match = r.sender.matchOf(r.to)
		outdated[goroutine()] = r
	}
}

// forgetOutdated is called when a goroutine sends the next request.
func forgetOutdated() {
	if len(outdated) > 0 {
		delete(outdated, goroutine())
	}
}

// MatchSet is called after a leader has written down which entries a follower has.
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

// matchOf gives the last entry that a leader believes a follower to have.
func (s *Server) matchOf(follower int) int {
	match := s.layout.match.value(s.raft)
	if !match.IsValid() || follower >= match.Len() {
		return -1
	}
	return toInt(match.Index(follower))
}

// matchField finds the slice with the last entry of each follower.
func matchField(all []*field) *field {
	for _, f := range all {
		if f.kind == reflect.Slice && isInteger(f.goType.Elem().Kind()) && matchName.matches(f.name) {
			return f
		}
	}
	return nil
}
