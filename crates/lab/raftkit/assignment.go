package raftkit

import (
	"reflect"
	"strings"
	"unsafe"
)

// An Assignment is a statement in the student's code that can change a server's state.
type Assignment struct {
	Line string // raft.go:202
	// Fields lists the fields that the statement can change, each qualified by its type and
	// delimited by spaces: " Raft.votedFor ". Replacing a whole struct is written " Log. ". The
	// list includes GetState if that method reads one of the fields.
	Fields string
	// IsFirst is true if the statement runs only in Make, before the server is shared.
	IsFirst bool
}

var (
	// Assignments lists all instrumented assignments. It is populated by the builder.
	Assignments []Assignment
	// VoteField is the field in which the vote handler stores the candidate's ID, for example "
	// Raft.choice ".
	VoteField string
	// partsOf holds, for each assignment, a bitmask of the state parts that it can change.
	partsOf []uint8
)

// changed tracks which assignments have changed a server since its last state line.
type changed struct {
	numbers numbers // after the last assignment
	log     shapeOfLog
	by      [partCount]cause
	// certainty is the confidence that the assignment in by[logPart] changed the log.
	certainty int
}

// A cause is an assignment that changed a part.
type cause struct {
	assignment int // index into Assignments plus one, or 0 for none
	stack      *callStack
}

func (c *changed) forget() {
	c.certainty = 0
	for i := range c.by {
		c.by[i].assignment = 0
	}
}

func (c *cause) set(assignment int) {
	*c = cause{assignment + 1, stackAbove(3)} // skip the kit's own frames
}

// markAssignments computes partsOf for this server type.
func (l *layout) markAssignments() {
	partsOf = make([]uint8, len(Assignments))
	mark := func(which part, names ...string) {
		for i, assignment := range Assignments {
			for _, name := range names {
				if strings.Contains(assignment.Fields, name) {
					partsOf[i] |= 1 << which
				}
			}
		}
	}
	for _, one := range l.named() {
		if one.field != nil {
			mark(one.part, ownersOf(l.goType, one.field.path)...)
		}
	}
	if l.log != nil {
		entry, _ := pointedTo(l.log.field.goType.Elem())
		for i := 0; entry.Kind() == reflect.Struct && i < entry.NumField(); i++ {
			mark(logPart, ownersOf(entry, entry.Field(i).Name)...)
		}
	}
	mark(termPart, " GetState ")
	mark(leadsPart, " GetState ")
}

// ownersOf returns the fields along path in the format of Assignment.Fields. It returns nil if any
// of them belongs to another package, where assignments are not instrumented.
func ownersOf(goType reflect.Type, path string) (all []string) {
	home := goType.PkgPath()
	for _, name := range strings.Split(path, ".") {
		goType, _ = pointedTo(goType)
		if other := goType.PkgPath(); other != "" && other != home {
			return nil
		}
		owner, _, _ := strings.Cut(goType.Name(), "[")
		if owner == "" {
			owner = "struct"
		}
		all = append(all, " "+owner+"."+name+" ", " "+owner+". ")
		field, _ := goType.FieldByName(name)
		goType = field.Type
	}
	return all
}

// Assigned is called after an assignment, with a pointer to the server or into it. No other
// goroutine may run in between, so this function omits the stack check, which is a preemption
// point.
//
//go:nosplit
func Assigned(to any, assignment int) {
	if assignment >= len(partsOf) || partsOf[assignment] == 0 || isAsking {
		return
	}
	isKept = 1
	compare((*[2]unsafe.Pointer)(unsafe.Pointer(&to))[1], assignment)
}

// AssignedIn is like Assigned, for an assignment in a condition. It returns condition.
//
//go:nosplit
func AssignedIn(condition bool, to any, assignment int) bool {
	Assigned(to, assignment)
	return condition
}

func compare(to unsafe.Pointer, assignment int) {
	kitLock.Lock()
	defer kitLock.Unlock()
	for _, p := range entered {
		p.compare(assignment)
	}
	for _, s := range running {
		if s.contains(to) {
			s.findMain()
			s.compare(assignment)
			return
		}
	}
	// The pointer is nil or has no known owner (a log entry, say), so check every server.
	for _, s := range running {
		s.compare(assignment)
	}
}

// contains reports whether to points into the student's struct or at the struct holding the log.
func (s *Server) contains(to unsafe.Pointer) bool {
	if s.isKilled || to == nil {
		return false
	}
	if offset := uintptr(to) - uintptr(s.raft); offset < s.layout.goType.Size() {
		return true
	}
	if s.layout.log == nil {
		return false
	}
	way := s.layout.log.field.offsets
	part := field{offsets: way[:len(way)-1]}
	address := part.address(s.raft)
	return len(way) > 1 && address != nil && *(*unsafe.Pointer)(address) == to
}

// compare detects what an assignment changed by rereading the state. The hook does not pass the
// target, which avoids evaluating an expression twice or taking its address.
func (s *Server) compare(assignment int) {
	if s.isKilled {
		return
	}
	s.isTouched = true
	now := s.readNumbers(partsOf[assignment])
	old := s.reported.numbers[votePart]
	if old >= 0 && s.changed.numbers[votePart] == old && now[votePart] != old {
		s.changed.by[clearPart].set(assignment)
	}
	if now[appliedPart] < s.changed.numbers[appliedPart] && s.layout.appliedFalls <= 0 {
		s.changed.by[backPart].set(assignment)
	}
	for i, n := range now {
		if n != s.changed.numbers[i] {
			s.changed.numbers[i] = n
			s.changed.by[i].set(assignment)
		}
	}
	s.compareLog(assignment)
}

// readNumbers rereads the parts in the bitmask. The other parts keep their previous values.
func (s *Server) readNumbers(parts uint8) numbers {
	l, now := s.layout, s.changed.numbers
	can := func(which part) bool { return parts&(1<<which) != 0 }
	if can(termPart) || can(leadsPart) {
		term, leads, _ := s.readRole()
		now[termPart], now[leadsPart] = term, toNumber(leads)
	}
	if can(votePart) || can(termPart) && (l.votes != nil || l.voteTerm != nil) {
		now[votePart] = l.voteIn(now[termPart], s.raft)
	}
	if can(commitPart) {
		now[commitPart] = s.readCommit()
	}
	if can(appliedPart) {
		now[appliedPart] = s.readApplied()
	}
	return now
}

// Confidence levels that an assignment changed the log, in ascending order. In
//
//	log.entries = append(log.entries, entry); log.last++
//
// the append ranks higher than the update of the last index.
const (
	canChangeLog = iota + 1
	changedLogOrNumber
	changedLog
)

func (s *Server) compareLog(assignment int) {
	parts := partsOf[assignment]
	if parts&(1<<logPart|1<<cutPart) == 0 {
		return
	}
	shape, certainty := s.layout.shapeOfLog(s.raft), canChangeLog
	if shape != s.changed.log {
		certainty = changedLogOrNumber
		if parts&(1<<logPart) != 0 {
			certainty = changedLog
		}
	}
	if shape.isShorterThan(s.changed.log, s.layout.log.keepsOldEntries()) {
		s.changed.by[cutPart].set(assignment)
	}
	if certainty >= s.changed.certainty {
		s.changed.by[logPart].set(assignment)
		s.changed.certainty = certainty
	}
	s.changed.log = shape
}

// assignments appends the assignment responsible for each part that has changed since the last
// state line.
func (s *Server) assignments(l line, now numbers, isLogNew bool) line {
	causes := s.changed.by
	for i := range causes {
		isNew := isLogNew
		switch {
		case i < numberParts:
			isNew = now[i] != s.reported.numbers[i]
		case part(i) == cutPart:
			isNew = isLogNew && causes[i].assignment != causes[logPart].assignment
		case part(i) == clearPart:
			// votePart was handled earlier, so its assignment is 0 unless the vote changed.
			vote := causes[votePart].assignment
			isSameTerm := now[termPart] == s.reported.numbers[termPart]
			isNew = isSameTerm && vote != 0 && causes[i].assignment != vote
		case part(i) == backPart:
			isNew = causes[i].assignment != causes[appliedPart].assignment
		}
		if !isNew {
			causes[i].assignment = 0
		}
	}
	return l.causes(s.home(), &causes)
}

// causes appends the source line of each assignment ("by") and its callers ("via").
func (l line) causes(home string, all *[partCount]cause) line {
	by, via := make(line, 0, 256), make(line, 0, 256)
	for i := range all {
		cause := &all[i]
		if cause.assignment == 0 {
			continue
		}
		by = by.text(partNames[i], Assignments[cause.assignment-1].Line)
		if callers := cause.stack.via(home); callers != "" {
			via = via.text(partNames[i], callers)
		}
	}
	return l.object("by", by).object("via", via)
}
