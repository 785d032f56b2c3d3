package raftkit

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// A layout tells where a type of server keeps its state. Names and types lead to the fields, and
// what Start answers shows whether the log is read correctly.
type layout struct {
	goType                      reflect.Type
	term, vote, commit, applied *field
	votes                       *field // a map from terms to votes, instead of vote
	// Where no number means nobody, one of these tells whether there is a vote. Else they are nil.
	hasVoted, voteTerm *field
	notVoted           int // what hasVoted is without a vote
	// mayClearVote is true if a number means nobody. Then voteTerm counts only while the votes agree.
	mayClearVote bool
	// Where a vote is a text, ownName is that of a server, and ids has the servers by it.
	ownName     *field
	ids         map[string]int
	role        *field
	leaders     map[int]bool // for each role that is known: whether it means leader
	knowsLeader bool         // one of them does
	log         *logLayout   // nil if there is none
	match       *field       // the last entry that a leader knows of each follower, or nil
	// What a new server has. Some count from 0, and have -1 if nothing is committed.
	commitStart, appliedStart int
	// By how much both fell at the first snapshot, and its index.
	commitFalls, appliedFalls, firstSnapshot int
	isShown                                  bool
}

var layouts = map[reflect.Type]*layout{}

func layoutOf(goType reflect.Type) *layout {
	l := layouts[goType]
	if l != nil {
		return l
	}
	every := fieldsOf(goType)
	all := slices.DeleteFunc(slices.Clone(every), func(f *field) bool { return !f.changesIn(goType) })
	l = &layout{
		goType:  goType,
		term:    termName.state(all, "currentTerm"),
		commit:  commitName.state(all, "commitIndex"),
		applied: appliedName.state(all, "lastApplied"),
		role:    findRole(all),
		leaders: map[int]bool{},
		log:     findLog(all),
		match:   matchField(every),
	}
	if l.log == nil {
		l.log = findLog(every)
	}
	l.findVote(all, every)
	layouts[goType] = l
	l.markAssignments()
	return l
}

// findRole finds a number, a text or a flag. Without one, each role may be a type in an interface.
func findRole(all []*field) (role *field) {
	for _, f := range all {
		switch {
		case !roleName.matches(f.name):
		case isInteger(f.kind) || f.kind == reflect.String || f.kind == reflect.Bool:
			return f
		case role == nil && f.kind == reflect.Interface:
			role = f
		}
	}
	return role
}

// begin looks at the first server of all. Its log is empty.
func (l *layout) begin(server unsafe.Pointer) {
	if l.isShown {
		return
	}
	l.isShown = true
	if l.log != nil {
		l.log.begin(server)
	}
	if l.log == nil || !l.log.hasDummy {
		l.commitStart, l.appliedStart = startOf(l.commit, server), startOf(l.applied, server)
	}
	if l.role != nil {
		l.leaders[l.roleIn(server)] = false
	}
	l.beginVote(server)
	line := newLine()
	line = append(line.key("kit"), '{')
	for _, one := range l.named() {
		if one.field != nil {
			line = line.text(one.name, one.field.path)
		}
	}
	line = line.boolean("dummy", l.log != nil && l.log.hasDummy)
	line[len(line)-1] = '}'
	append(line, ',').write()
}

// countFrom learns that the first entry has another index. With an empty first entry at index 0, a
// commit index of -1 is before that one, and not before entry 1.
func (l *layout) countFrom(shift int) {
	for _, start := range []*int{&l.commitStart, &l.appliedStart} {
		if shift == -1 && *start == -1 {
			*start = 0
		}
	}
}

func startOf(f *field, server unsafe.Pointer) int {
	if f == nil || f.kind == reflect.Interface && !f.value(server).Elem().IsValid() {
		return 0
	}
	return min(0, f.int(server))
}

// changesIn tells whether any assignment can change a field after Make. The course's skeleton has
// some that many students never use.
func (f *field) changesIn(server reflect.Type) bool {
	names := ownersOf(server, f.path)
	if names == nil || len(Assignments) == 0 {
		return true
	}
	for _, assignment := range Assignments {
		for _, name := range names {
			if !assignment.IsFirst && strings.Contains(assignment.Fields, name) {
				return true
			}
		}
	}
	return false
}

type namedField struct {
	name  string
	field *field
	part  part
}

// named gives all fields that the kit reads, and the part of the state that changes with each.
func (l *layout) named() []namedField {
	all := []namedField{
		{"term", l.term, termPart},
		{"vote", l.vote, votePart},
		{"votes", l.votes, votePart},
		{"hasVoted", l.hasVoted, votePart},
		{"voteTerm", l.voteTerm, votePart},
		{"role", l.role, leadsPart},
		{"commit", l.commit, commitPart},
		{"applied", l.applied, appliedPart},
	}
	if l.log != nil {
		all = append(all,
			namedField{"log", l.log.field, logPart},
			namedField{"base", l.log.base, cutPart},
			namedField{"end", l.log.end, cutPart})
	}
	return all
}

func toInt(v reflect.Value) int {
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}

// roleIn gives a number for the role, which may be a text or a type.
func (l *layout) roleIn(server unsafe.Pointer) int {
	if l.role.kind != reflect.String && l.role.kind != reflect.Interface {
		return l.role.int(server)
	}
	role := l.role.value(server)
	if role.Kind() == reflect.Interface {
		role = role.Elem()
	}
	switch {
	case !role.IsValid():
		return -1
	case role.Kind() == reflect.String:
		return hashOf(role.String())
	case isInteger(role.Kind()):
		return toInt(role)
	}
	return hashOf(role.Type().String())
}

func hashOf(text string) (hash int) {
	for _, c := range []byte(text) {
		hash = hash*31 + int(c)
	}
	return hash
}
