package raftkit

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"
)

// A layout describes where a server type keeps its state. Fields are found by name and type, and
// the results of Start are used to verify that the log is read correctly.
type layout struct {
	goType                      reflect.Type
	term, vote, commit, applied *field
	votes                       *field // a map from term to vote, used instead of vote
	// If the vote field has no sentinel value for "not voted", hasVoted or voteTerm indicates
	// whether the server has voted. Each is nil if it is not used.
	hasVoted, voteTerm *field
	notVoted           int // the value of hasVoted before voting
	// mayClearVote is true if the vote has a sentinel value. In that case, voteTerm is used only as
	// long as it is consistent with the vote.
	mayClearVote bool
	// If votes are strings, ownName is the server's own name, and ids maps names to server IDs.
	ownName     *field
	ids         map[string]int
	role        *field
	leaders     map[int]bool // whether each known role value means leader
	knowsLeader bool         // the value for leader is known
	log         *logLayout   // nil if no log was found
	match       *field       // the leader's match indexes, or nil
	// commitStart and appliedStart are the initial values of the commit and applied indexes. They
	// are -1 in solutions with zero-based indexes.
	commitStart, appliedStart int
	// commitDrop and appliedDrop are the amounts by which the commit and applied indexes decreased
	// at the first snapshot, in solutions that store them relative to the snapshot. firstSnapshot
	// is the index of that snapshot.
	commitDrop, appliedDrop, firstSnapshot int
	isTraced                               bool
}

var layouts = map[reflect.Type]*layout{}

func layoutOf(goType reflect.Type) *layout {
	l := layouts[goType]
	if l != nil {
		return l
	}
	allFields := fieldsOf(goType)
	all := slices.DeleteFunc(slices.Clone(allFields),
		func(f *field) bool { return !f.isAssignedAfterMake(goType) })
	l = &layout{
		goType:  goType,
		term:    termName.findStateField(all, "currentTerm"),
		commit:  commitName.findStateField(all, "commitIndex"),
		applied: appliedName.findStateField(all, "lastApplied"),
		role:    findRoleField(all),
		leaders: map[int]bool{},
		log:     cmp.Or(findLogLayout(all), findLogLayout(allFields)),
		match:   findField(allFields, holdsMatchIndexes),
	}
	l.findVoteFields(all, allFields)
	layouts[goType] = l
	l.computeAssignmentParts()
	return l
}

// findRoleField finds an integer, string or bool field that holds the role. It falls back to an
// interface, since each role may be its own type.
func findRoleField(all []*field) *field {
	isScalar := func(f *field) bool {
		return isInteger(f.kind) || f.kind == reflect.String || f.kind == reflect.Bool
	}
	return findField(all,
		func(f *field) bool { return isScalar(f) && roleName.matches(f.name) },
		func(f *field) bool { return f.isInterface() && roleName.matches(f.name) })
}

// initialize records the initial field values of the first server that starts, whose log is still
// empty, and traces the layout.
func (l *layout) initialize(server unsafe.Pointer) {
	if l.isTraced {
		return
	}
	l.isTraced = true
	if l.log != nil {
		l.log.initialize(server)
	}
	if l.log == nil || !l.log.hasDummy {
		l.commitStart = readInitialIndex(l.commit, server)
		l.appliedStart = readInitialIndex(l.applied, server)
	}
	if l.role != nil {
		l.leaders[l.readRole(server)] = false
	}
	l.initVoteFields(server)
	var fields line
	for _, named := range l.namedFields() {
		if named.field != nil {
			fields = fields.addText(named.name, named.field.path)
		}
	}
	newLine().addObject("kit", fields.addBool("dummy", l.log != nil && l.log.hasDummy)).write()
}

// adjustInitialIndexes adjusts commitStart and appliedStart after the log's indexes are shifted. If
// the log has a dummy entry at index 0, an initial value of -1 does not mean that indexes are
// zero-based, so it is reset to 0.
func (l *layout) adjustInitialIndexes(shift int) {
	for _, start := range []*int{&l.commitStart, &l.appliedStart} {
		if shift == -1 && *start == -1 {
			*start = 0
		}
	}
}

func readInitialIndex(f *field, server unsafe.Pointer) int {
	if f == nil || f.kind == reflect.Interface && !f.readValue(server).Elem().IsValid() {
		return 0
	}
	return min(0, f.readInt(server))
}

// isAssignedAfterMake reports whether any assignment can change a field after Make. The course's
// skeleton declares fields that many students never use.
func (f *field) isAssignedAfterMake(server reflect.Type) bool {
	names := qualifiedFieldNames(server, f.path)
	isChange := func(a Assignment) bool { return !a.OnlyInMake && a.changesAny(names) }
	return names == nil || len(Assignments) == 0 || slices.ContainsFunc(Assignments, isChange)
}

type namedField struct {
	name  string
	field *field
	part  part
}

// namedFields returns all fields that the kit reads, each with the state part that it affects.
func (l *layout) namedFields() []namedField {
	all := []namedField{
		{"term", l.term, termPart},
		{"vote", l.vote, votePart},
		{"votes", l.votes, votePart},
		{"hasVoted", l.hasVoted, votePart},
		{"voteTerm", l.voteTerm, votePart},
		{"role", l.role, leaderPart},
		{"commit", l.commit, commitPart},
		{"applied", l.applied, appliedPart},
	}
	if l.log != nil {
		all = append(all,
			namedField{"log", l.log.field, logPart},
			namedField{"base", l.log.base, truncationPart},
			namedField{"end", l.log.end, truncationPart})
	}
	return all
}

func reflectValueToInt(v reflect.Value) int {
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}

// readRole returns the server's role as an integer. Strings and types are hashed.
func (l *layout) readRole(server unsafe.Pointer) int {
	if l.role.kind != reflect.String && l.role.kind != reflect.Interface {
		return l.role.readInt(server)
	}
	role := l.role.readValue(server)
	if role.Kind() == reflect.Interface {
		role = role.Elem()
	}
	switch {
	case !role.IsValid():
		return -1
	case role.Kind() == reflect.String:
		return hashString(role.String())
	case isInteger(role.Kind()):
		return reflectValueToInt(role)
	}
	return hashString(role.Type().String())
}

func hashString(text string) (hash int) {
	for _, c := range []byte(text) {
		hash = hash*31 + int(c)
	}
	return hash
}
