package raftkit

import (
	"reflect"
	"strings"
	"unsafe"
)

// An Assignment is a statement in the student's code that can change a server.
type Assignment struct {
	Line string // raft.go:202
	// Fields are the fields that it can change, each with the name of its type: " Raft.votedFor ".
	// A part that is replaced whole is " Log. ". GetState stands there if that function reads the
	// field.
	Fields string
	// IsFirst is true if it happens only in Make, where nobody else knows the server.
	IsFirst bool
}

var (
	// Assignments has all of them. The builder fills it.
	Assignments []Assignment
	// VoteField is the field that gets the candidate's id where votes are handled: " Raft.choice ".
	VoteField string
	// partsOf has for each of them what it can change: a bit for each part.
	partsOf []uint8
)

// changed remembers which assignments changed a server since its last state line.
type changed struct {
	numbers numbers // after the last assignment
	log     shapeOfLog
	by      [partCount]cause
	// certainty of the assignment that is named for the log
	certainty int
}

// A cause is an assignment that changed a part.
type cause struct {
	assignment int // plus one; 0 if there is none
	stack      *callStack
}

func (c *changed) forget() {
	c.certainty = 0
	for i := range c.by {
		c.by[i].assignment = 0
	}
}

func (c *cause) set(assignment int) {
	*c = cause{assignment + 1, stackAbove(3)} // the first callers are functions of the kit
}

// markAssignments finds out which assignments can change which parts of this type of server.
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

// ownersOf names the fields on a path as Assignment.Fields does. It gives nil if one of them is in
// another package, where assignments have no hooks.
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

// Assigned is called after an assignment, with a pointer to the server or into it. No goroutine may
// come between the two. So this function has no check for more stack, where Go changes goroutines.
//
//go:nosplit
func Assigned(to any, assignment int) {
	if assignment >= len(partsOf) || partsOf[assignment] == 0 || isAsking {
		return
	}
	isKept = 1
	compare((*[2]unsafe.Pointer)(unsafe.Pointer(&to))[1], assignment)
}

// AssignedIn is Assigned for an assignment in a condition.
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
	// A pointer to an entry, or none, belongs to nobody.
	for _, s := range running {
		s.compare(assignment)
	}
}

// contains tells whether a pointer leads into the student's struct, or to the part with the log.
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

// compare finds out what an assignment has changed. The call itself does not say it: nothing is
// evaluated twice, and no address is taken.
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

// readNumbers reads these parts again. The others have their old values.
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

// How certain it is that an assignment changed the log. In
//
//	log.entries = append(log.entries, entry); log.last++
//
// the first one counts more than the number beside the log.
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

// assignments names the assignment behind each part that changed since the last state line.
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
			// The vote comes earlier, so its assignment is gone unless it changed.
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

// causes adds assignments, and who called their functions.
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
