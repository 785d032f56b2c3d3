package raftkit

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// An Assignment is a statement in the student's code that can change a server's state.
type Assignment struct {
	Line string // raft.go:202
	// Fields lists the fields that the statement can change, each qualified by its type and
	// delimited by spaces, as in " Raft.votedFor ". A statement that replaces a whole struct has no
	// field name, as in " Log. ". The list includes GetState if that method reads one of the
	// fields.
	Fields string
	// OnlyInMake is true if the statement runs only in Make, before the server is shared.
	OnlyInMake bool
}

// changesAny reports whether the statement can change a field with one of these qualified names.
func (a Assignment) changesAny(names []string) bool {
	isChanged := func(name string) bool { return strings.Contains(a.Fields, name) }
	return slices.ContainsFunc(names, isChanged)
}

var (
	// Assignments lists all instrumented assignments. It is populated by the builder.
	Assignments []Assignment
	// VoteField is the field in which the vote handler stores the candidate's ID, in the format of
	// Assignment.Fields.
	VoteField string
	// assignmentParts holds, for each assignment, a bitmask of the parts of the server state (term,
	// vote, log and so on) that the assignment can change.
	assignmentParts []uint8
)

// changeTracker tracks which assignments have changed a server since its last state line.
type changeTracker struct {
	numbers numbers // after the last assignment
	log     logFingerprint
	causes  [partCount]cause
	// confidence indicates how likely it is that the assignment in causes[logPart] changed the log.
	confidence int
}

// A cause is an assignment that changed a part of a server's state, with its call stack.
type cause struct {
	assignment int // index into Assignments plus one, or 0 for none
	stack      *callStack
}

func (c *cause) recordAssignment(assignment int) {
	*c = cause{assignment + 1, captureStack(3)} // skip the kit's own frames
}

// computeAssignmentParts computes assignmentParts for this server type.
func (l *layout) computeAssignmentParts() {
	assignmentParts = make([]uint8, len(Assignments))
	mark := func(which part, names ...string) {
		for i, assignment := range Assignments {
			if assignment.changesAny(names) {
				assignmentParts[i] |= 1 << which
			}
		}
	}
	for _, named := range l.namedFields() {
		if named.field != nil {
			mark(named.part, qualifiedFieldNames(l.goType, named.field.path)...)
		}
	}
	if l.log != nil {
		entry, _ := derefType(l.log.field.goType.Elem())
		for i := 0; entry.Kind() == reflect.Struct && i < entry.NumField(); i++ {
			mark(logPart, qualifiedFieldNames(entry, entry.Field(i).Name)...)
		}
	}
	mark(termPart, " GetState ")
	mark(leaderPart, " GetState ")
}

// qualifiedFieldNames returns the fields along path in the format of Assignment.Fields. It returns
// nil if any of them belongs to another package, where assignments are not instrumented.
func qualifiedFieldNames(goType reflect.Type, path string) (all []string) {
	pkgPrefix := goType.PkgPath()
	for _, name := range strings.Split(path, ".") {
		goType, _ = derefType(goType)
		if other := goType.PkgPath(); other != "" && other != pkgPrefix {
			return nil
		}
		owner, _, _ := strings.Cut(goType.Name(), "[")
		owner = cmp.Or(owner, "struct")
		all = append(all, " "+owner+"."+name+" ", " "+owner+". ")
		field, _ := goType.FieldByName(name)
		goType = field.Type
	}
	return all
}

// Assigned is called after an assignment, with a pointer to the server or to one of its fields. No
// other goroutine may run between the assignment and this call, so the function omits the stack
// check, which is a preemption point.
//
//go:nosplit
func Assigned(to any, assignment int) {
	if assignment >= len(assignmentParts) || assignmentParts[assignment] == 0 || isInspecting {
		return
	}
	preemptionDisabled = 1
	detectChanges((*[2]unsafe.Pointer)(unsafe.Pointer(&to))[1], assignment)
}

// AssignedIn is like Assigned, for an assignment in a condition. It returns condition.
//
//go:nosplit
func AssignedIn(condition bool, to any, assignment int) bool {
	Assigned(to, assignment)
	return condition
}

func detectChanges(to unsafe.Pointer, assignment int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	for _, p := range activePeers {
		p.detectChanges(assignment)
	}
	for _, s := range running {
		if s.containsAddress(to) {
			s.updateMainMutex()
			s.detectChanges(assignment)
			return
		}
	}
	// The pointer is nil or has no known owner (a log entry, say), so check every server.
	for _, s := range running {
		s.detectChanges(assignment)
	}
}

// containsAddress reports whether the pointer points into the student's Raft struct, or to the
// separate struct that holds its log.
func (s *Server) containsAddress(to unsafe.Pointer) bool {
	if s.isKilled || to == nil {
		return false
	}
	if offset := uintptr(to) - uintptr(s.raft); offset < s.layout.goType.Size() {
		return true
	}
	if s.layout.log == nil {
		return false
	}
	offsets := s.layout.log.field.offsets
	part := field{offsets: offsets[:len(offsets)-1]}
	address := part.address(s.raft)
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
	now := s.readNumericParts(assignmentParts[assignment])
	old := s.reported.numbers[votePart]
	if old >= 0 && s.changed.numbers[votePart] == old && now[votePart] != old {
		s.changed.causes[voteClearedPart].recordAssignment(assignment)
	}
	if now[appliedPart] < s.changed.numbers[appliedPart] && s.layout.appliedDrop <= 0 {
		s.changed.causes[appliedRewindPart].recordAssignment(assignment)
	}
	for i, n := range now {
		if n != s.changed.numbers[i] {
			s.changed.numbers[i] = n
			s.changed.causes[i].recordAssignment(assignment)
		}
	}
	s.detectLogChange(assignment)
}

// readNumericParts rereads the numeric state parts that the bitmask selects. The other parts keep
// their previous values.
func (s *Server) readNumericParts(parts uint8) numbers {
	l := s.layout
	now := s.changed.numbers
	mayChange := func(which part) bool { return parts&(1<<which) != 0 }
	if mayChange(termPart) || mayChange(leaderPart) {
		term, isLeader, _ := s.readRole()
		now[termPart], now[leaderPart] = term, boolToInt(isLeader)
	}
	voteDependsOnTerm := l.votes != nil || l.voteTerm != nil
	if mayChange(votePart) || mayChange(termPart) && voteDependsOnTerm {
		now[votePart] = l.voteInTerm(now[termPart], s.raft)
	}
	if mayChange(commitPart) {
		now[commitPart] = s.readCommit()
	}
	if mayChange(appliedPart) {
		now[appliedPart] = s.readApplied()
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
	parts := assignmentParts[assignment]
	if parts&(1<<logPart|1<<truncationPart) == 0 {
		return
	}
	shape := s.layout.logFingerprint(s.raft)
	confidence := mayHaveChangedLog
	if shape != s.changed.log {
		confidence = changedLogOrNumber
		if parts&(1<<logPart) != 0 {
			confidence = changedLog
		}
	}
	if shape.isShorterThan(s.changed.log, s.layout.log.hasStaleEntries()) {
		s.changed.causes[truncationPart].recordAssignment(assignment)
	}
	if confidence >= s.changed.confidence {
		s.changed.causes[logPart].recordAssignment(assignment)
		s.changed.confidence = confidence
	}
	s.changed.log = shape
}

// appendAssignments appends to l the source location of the assignment that changed each part of
// the server state since the last state line.
func (s *Server) appendAssignments(l line, now numbers, isLogNew bool) line {
	causes := s.changed.causes
	for i := range causes {
		isNew := isLogNew
		switch {
		case i < numericPartCount:
			isNew = now[i] != s.reported.numbers[i]
		case part(i) == truncationPart:
			isNew = isLogNew && causes[i].assignment != causes[logPart].assignment
		case part(i) == voteClearedPart:
			// An earlier iteration has reset causes[votePart].assignment to 0 if the vote did not
			// change.
			vote := causes[votePart].assignment
			isSameTerm := now[termPart] == s.reported.numbers[termPart]
			isNew = isSameTerm && vote != 0 && causes[i].assignment != vote
		case part(i) == appliedRewindPart:
			isNew = causes[i].assignment != causes[appliedPart].assignment
		}
		if !isNew {
			causes[i].assignment = 0
		}
	}
	return l.appendCauses(s.packagePrefix(), &causes)
}

// appendCauses appends the source line of each assignment ("by") and its callers ("via").
func (l line) appendCauses(pkgPrefix string, all *[partCount]cause) line {
	by, via := make(line, 0, 256), make(line, 0, 256)
	for i := range all {
		cause := &all[i]
		if cause.assignment == 0 {
			continue
		}
		by = by.addText(partNames[i], Assignments[cause.assignment-1].Line)
		if callers := cause.stack.callSites(pkgPrefix); callers != "" {
			via = via.addText(partNames[i], callers)
		}
	}
	return l.addObject("by", by).addObject("via", via)
}
