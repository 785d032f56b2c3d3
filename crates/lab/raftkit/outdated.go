package raftkit

// outdatedRequests holds the requests whose replies arrived after the sender was reelected in a
// later term, keyed by the goroutine that handles the reply. The sender must ignore such a reply.
var outdatedRequests = map[uint64]*request{}

// trackOutdatedReply adds r to outdatedRequests if the current goroutine is about to handle a reply
// to a request from an earlier term.
func (r *request) trackOutdatedReply() {
	l := r.sender.layout
	if goroutineID != nil && !r.isVoteRequest && l != nil && l.match != nil && r.isOutdated() {
		r.match = r.sender.matchIndex(r.to)
		outdatedRequests[goroutineID()] = r
	}
}

// untrackOutdatedReply removes the current goroutine from outdatedRequests. It is called when the
// goroutine sends its next request.
func untrackOutdatedReply() {
	if len(outdatedRequests) > 0 {
		delete(outdatedRequests, goroutineID())
	}
}

// MatchSet is called after a leader updates a follower's match index. It traces the update if it
// was based on the reply to a request from an earlier term.
func MatchSet() {
	if len(outdatedRequests) == 0 || isInspecting {
		return
	}
	kitLock.Lock()
	defer kitLock.Unlock()
	own := outdatedRequests[goroutineID()]
	for id, r := range outdatedRequests {
		old := r.match
		s := r.sender
		if s.isKilled {
			delete(outdatedRequests, id)
			continue
		}
		r.match = s.matchIndex(r.to)
		if r == own && r.match != old && r.isOutdated() {
			line := s.newLine().addInt("counted", r.to).addInt("of", r.term).addInt("by", s.id)
			line = line.addInt("life", s.incarnation).addInt("term", s.reported.numbers[termPart])
			s.appendLocation(line.addInt("match", r.match)).write()
		}
	}
}

// matchIndex returns the leader's match index for a follower, or -1 if there is none.
func (s *Server) matchIndex(follower int) int {
	match := s.layout.match.readValue(s.raft)
	if !match.IsValid() || follower >= match.Len() {
		return -1
	}
	return reflectValueToInt(match.Index(follower))
}

// holdsMatchIndexes reports whether f holds the followers' match indexes.
func holdsMatchIndexes(f *field) bool { return f.isIntegerSlice() && matchName.matches(f.name) }
