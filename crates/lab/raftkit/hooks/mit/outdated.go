package mit

import (
	"raftkit/internal/changes"
	"raftkit/internal/inspect"
	"raftkit/internal/sched"
)

// outdatedRequests holds the requests whose replies arrived after the sender was reelected in a
// later term, keyed by the goroutine that handles the reply. The sender must ignore such a reply.
var outdatedRequests = map[uint64]*request{}

// trackOutdatedReply adds r to outdatedRequests if the current goroutine is about to handle a reply
// to a request from an earlier term.
func (r *request) trackOutdatedReply() {
	l := r.sender.layout
	if sched.GoroutineID != nil && !r.isVoteRequest && l != nil && l.Match != nil && r.isOutdated() {
		r.match = r.sender.matchIndex(r.to)
		outdatedRequests[sched.GoroutineID()] = r
	}
}

// untrackOutdatedReply removes the current goroutine from outdatedRequests. It is called when the
// goroutine sends its next request.
func untrackOutdatedReply() {
	if len(outdatedRequests) > 0 {
		delete(outdatedRequests, sched.GoroutineID())
	}
}

// MatchSet is called after a leader updates a follower's match index. It traces the update if it
// was based on the reply to a request from an earlier term.
func MatchSet() {
	if len(outdatedRequests) == 0 || changes.IsInspecting {
		return
	}
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	own := outdatedRequests[sched.GoroutineID()]
	for id, r := range outdatedRequests {
		old := r.match
		s := r.sender
		if s.isKilled {
			delete(outdatedRequests, id)
			continue
		}
		r.match = s.matchIndex(r.to)
		if r == own && r.match != old && r.isOutdated() {
			line := s.newLine().AddInt("counted", r.to).AddInt("of", r.term).AddInt("by", s.id)
			line = line.AddInt("incarnation", s.incarnation).AddInt("term", s.reported.numbers[changes.TermPart])
			s.appendLocation(line.AddInt("match", r.match)).Write()
		}
	}
}

// matchIndex returns the leader's match index for a follower, or -1 if there is none.
func (s *Server) matchIndex(follower int) int {
	match := s.layout.Match.ReadValue(s.raft)
	if !match.IsValid() || follower >= match.Len() {
		return -1
	}
	return inspect.ReflectValueToInt(match.Index(follower))
}
