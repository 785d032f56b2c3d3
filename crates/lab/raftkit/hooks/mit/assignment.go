package mit

import (
	"unsafe"

	"raftkit/internal/changes"
	"raftkit/internal/inspect"
	"raftkit/internal/trace"
)

// changeTracker tracks which assignments have changed a server since its last state line.
type changeTracker struct {
	numbers numbers // after the last assignment
	log     inspect.LogFingerprint
	causes  [changes.PartCount]changes.Cause
	// confidence indicates how likely it is that the assignment in causes[changes.LogPart] changed the log.
	confidence int
}

// DetectChanges finds out what an assignment has changed in the server that to points into.
// The caller must hold sched.KitLock.
func DetectChanges(to unsafe.Pointer, assignment int) {
	for _, s := range Running {
		if s.containsAddress(to) {
			s.updateMainMutex()
			s.detectChanges(assignment)
			return
		}
	}
	// The pointer is nil or has no known owner (a log entry, say), so check every server.
	for _, s := range Running {
		s.detectChanges(assignment)
	}
}

// containsAddress reports whether the pointer points into the student's Raft struct, or to the
// separate struct that holds its log.
func (s *Server) containsAddress(to unsafe.Pointer) bool {
	if s.isKilled || to == nil {
		return false
	}
	if offset := uintptr(to) - uintptr(s.raft); offset < s.layout.GoType.Size() {
		return true
	}
	if s.layout.Log == nil {
		return false
	}
	offsets := s.layout.Log.Field.Offsets
	part := inspect.Field{Offsets: offsets[:len(offsets)-1]}
	address := part.Address(s.raft)
	return len(offsets) > 1 && address != nil && *(*unsafe.Pointer)(address) == to
}

// detectChanges rereads the server's state to find out what an assignment changed. The hook does
// not pass the assignment's target, which avoids evaluating an expression twice or taking its
// address.
func (s *Server) detectChanges(assignment int) {
	if s.isKilled {
		return
	}
	s.isDirty = true
	now := s.readNumericParts(changes.PartsOf[assignment])
	old := s.reported.numbers[changes.VotePart]
	if old >= 0 && s.changed.numbers[changes.VotePart] == old && now[changes.VotePart] != old {
		s.changed.causes[changes.VoteClearedPart].RecordAssignment(assignment)
	}
	if now[changes.AppliedPart] < s.changed.numbers[changes.AppliedPart] && s.layout.AppliedDrop <= 0 {
		s.changed.causes[changes.AppliedRewindPart].RecordAssignment(assignment)
	}
	for i, n := range now {
		if n != s.changed.numbers[i] {
			s.changed.numbers[i] = n
			s.changed.causes[i].RecordAssignment(assignment)
		}
	}
	s.detectLogChange(assignment)
}

// readNumericParts rereads the numeric state parts that the bitmask selects. The other parts keep
// their previous values.
func (s *Server) readNumericParts(parts uint8) numbers {
	l := s.layout
	now := s.changed.numbers
	mayChange := func(which changes.Part) bool { return parts&(1<<which) != 0 }
	if mayChange(changes.TermPart) || mayChange(changes.LeaderPart) {
		term, isLeader, _ := s.readRole()
		now[changes.TermPart], now[changes.LeaderPart] = term, inspect.BoolToInt(isLeader)
	}
	voteDependsOnTerm := l.Votes != nil || l.VoteTerm != nil
	if mayChange(changes.VotePart) || mayChange(changes.TermPart) && voteDependsOnTerm {
		now[changes.VotePart] = l.VoteInTerm(now[changes.TermPart], s.raft)
	}
	if mayChange(changes.CommitPart) {
		now[changes.CommitPart] = s.readCommit()
	}
	if mayChange(changes.AppliedPart) {
		now[changes.AppliedPart] = s.readApplied()
	}
	return now
}

// These levels rank, in ascending order, how likely it is that an assignment changed the log. In
//
//	log.entries = append(log.entries, entry); log.last++
//
// the append ranks higher than the update of the last index.
const (
	mayHaveChangedLog = iota + 1
	changedLogOrNumber
	changedLog
)

func (s *Server) detectLogChange(assignment int) {
	parts := changes.PartsOf[assignment]
	if parts&(1<<changes.LogPart|1<<changes.TruncationPart) == 0 {
		return
	}
	shape := s.layout.LogFingerprint(s.raft)
	confidence := mayHaveChangedLog
	if shape != s.changed.log {
		confidence = changedLogOrNumber
		if parts&(1<<changes.LogPart) != 0 {
			confidence = changedLog
		}
	}
	if shape.IsShorterThan(s.changed.log, s.layout.Log.HasStaleEntries()) {
		s.changed.causes[changes.TruncationPart].RecordAssignment(assignment)
	}
	if confidence >= s.changed.confidence {
		s.changed.causes[changes.LogPart].RecordAssignment(assignment)
		s.changed.confidence = confidence
	}
	s.changed.log = shape
}

// appendAssignments appends to l the source location of the assignment that changed each part of
// the server state since the last state line.
func (s *Server) appendAssignments(l trace.Line, now numbers, isLogNew bool) trace.Line {
	causes := s.changed.causes
	for i := range causes {
		isNew := isLogNew
		switch {
		case i < changes.NumericPartCount:
			isNew = now[i] != s.reported.numbers[i]
		case changes.Part(i) == changes.TruncationPart:
			isNew = isLogNew && causes[i].Assignment != causes[changes.LogPart].Assignment
		case changes.Part(i) == changes.VoteClearedPart:
			// An earlier iteration has reset causes[changes.VotePart].assignment to 0 if the vote did not
			// change.
			vote := causes[changes.VotePart].Assignment
			isSameTerm := now[changes.TermPart] == s.reported.numbers[changes.TermPart]
			isNew = isSameTerm && vote != 0 && causes[i].Assignment != vote
		case changes.Part(i) == changes.AppliedRewindPart:
			isNew = causes[i].Assignment != causes[changes.AppliedPart].Assignment
		}
		if !isNew {
			causes[i].Assignment = 0
		}
	}
	return changes.AddCauses(l, s.packagePrefix(), &causes)
}
