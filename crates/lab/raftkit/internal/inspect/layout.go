package inspect

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"raftkit/internal/changes"
	"raftkit/internal/trace"
)

// A Layout describes where a server type keeps its state. Fields are found by name and type, and
// the results of Start are used to verify that the log is read correctly.
type Layout struct {
	GoType                      reflect.Type
	Term, Vote, Commit, Applied *Field
	Votes                       *Field // a map from term to vote, used instead of vote
	// If the vote field has no sentinel value for "not voted", hasVoted or VoteTerm indicates
	// whether the server has voted. Each is nil if it is not used.
	hasVoted, VoteTerm *Field
	notVoted           int // the value of hasVoted before voting
	// MayClearVote is true if the vote has a sentinel value. In that case, VoteTerm is used only as
	// long as it is consistent with the vote.
	MayClearVote bool
	// If votes are strings, ownName is the server's own name, and ids maps names to server IDs.
	OwnName     *Field
	IDs         map[string]int
	Role        *Field
	Leaders     map[int]bool // whether each known role value means leader
	KnowsLeader bool         // the value for leader is known
	Log         *logLayout   // nil if no log was found
	Match       *Field       // the leader's match indexes, or nil
	// CommitStart and AppliedStart are the initial values of the commit and applied indexes. They
	// are -1 in solutions with zero-based indexes.
	CommitStart, AppliedStart int
	// CommitDrop and AppliedDrop are the amounts by which the commit and applied indexes decreased
	// at the first snapshot, in solutions that store them relative to the snapshot. FirstSnapshot
	// is the index of that snapshot.
	CommitDrop, AppliedDrop, FirstSnapshot int
	isTraced                               bool
}

// Layouts caches the results of LayoutOf.
var Layouts = map[reflect.Type]*Layout{}

// ClearCaches discards all that has been inferred, so that tests can reuse a type.
func ClearCaches() {
	clear(Layouts)
	clear(entryTypes)
}

// LayoutOf returns the layout of a server type. All servers of a type share it.
func LayoutOf(goType reflect.Type) *Layout {
	l := Layouts[goType]
	if l != nil {
		return l
	}
	allFields := fieldsOf(goType)
	all := slices.DeleteFunc(slices.Clone(allFields),
		func(f *Field) bool { return !f.isAssignedAfterMake(goType) })
	l = &Layout{
		GoType:  goType,
		Term:    termName.findStateField(all, "currentTerm"),
		Commit:  commitName.findStateField(all, "commitIndex"),
		Applied: appliedName.findStateField(all, "lastApplied"),
		Role:    findRoleField(all),
		Leaders: map[int]bool{},
		Log:     cmp.Or(findLogLayout(all), findLogLayout(allFields)),
		Match:   findField(allFields, holdsMatchIndexes),
	}
	l.findVoteFields(all, allFields)
	Layouts[goType] = l
	l.computeAssignmentParts()
	return l
}

// findRoleField finds an integer, string or bool field that holds the role. It falls back to an
// interface, since each role may be its own type.
func findRoleField(all []*Field) *Field {
	isScalar := func(f *Field) bool {
		return IsInteger(f.kind) || f.kind == reflect.String || f.kind == reflect.Bool
	}
	return findField(all,
		func(f *Field) bool { return isScalar(f) && roleName.matches(f.name) },
		func(f *Field) bool { return f.isInterface() && roleName.matches(f.name) })
}

// Initialize records the initial field values of the first server that starts, whose log is still
// empty, and traces the layout.
func (l *Layout) Initialize(server unsafe.Pointer) {
	if l.isTraced {
		return
	}
	l.isTraced = true
	if l.Log != nil {
		l.Log.initialize(server)
	}
	if l.Log == nil || !l.Log.HasDummy {
		l.CommitStart = readInitialIndex(l.Commit, server)
		l.AppliedStart = readInitialIndex(l.Applied, server)
	}
	if l.Role != nil {
		l.Leaders[l.ReadRole(server)] = false
	}
	l.initVoteFields(server)
	var fields trace.Line
	for _, named := range l.namedFields() {
		if named.field != nil {
			fields = fields.AddText(named.name, named.field.path)
		}
	}
	trace.NewLine().AddObject("kit", fields.AddBool("dummy", l.Log != nil && l.Log.HasDummy)).Write()
}

// AdjustInitialIndexes adjusts CommitStart and AppliedStart after the log's indexes are shifted. If
// the log has a dummy entry at index 0, an initial value of -1 does not mean that indexes are
// zero-based, so it is reset to 0.
func (l *Layout) AdjustInitialIndexes(shift int) {
	for _, start := range []*int{&l.CommitStart, &l.AppliedStart} {
		if shift == -1 && *start == -1 {
			*start = 0
		}
	}
}

func readInitialIndex(f *Field, server unsafe.Pointer) int {
	if f == nil || f.kind == reflect.Interface && !f.ReadValue(server).Elem().IsValid() {
		return 0
	}
	return min(0, f.ReadInt(server))
}

// isAssignedAfterMake reports whether any assignment can change a field after Make. The course's
// skeleton declares fields that many students never use.
func (f *Field) isAssignedAfterMake(server reflect.Type) bool {
	names := qualifiedFieldNames(server, f.path)
	isChange := func(a changes.Assignment) bool { return !a.OnlyInMake && a.ChangesAny(names) }
	isUnknown := names == nil || len(changes.Assignments) == 0
	return isUnknown || slices.ContainsFunc(changes.Assignments, isChange)
}

type namedField struct {
	name  string
	field *Field
	part  changes.Part
}

// namedFields returns all fields that the kit reads, each with the state part that it affects.
func (l *Layout) namedFields() []namedField {
	all := []namedField{
		{"term", l.Term, changes.TermPart},
		{"vote", l.Vote, changes.VotePart},
		{"votes", l.Votes, changes.VotePart},
		{"hasVoted", l.hasVoted, changes.VotePart},
		{"voteTerm", l.VoteTerm, changes.VotePart},
		{"role", l.Role, changes.LeaderPart},
		{"commit", l.Commit, changes.CommitPart},
		{"applied", l.Applied, changes.AppliedPart},
	}
	if l.Log != nil {
		all = append(all,
			namedField{"log", l.Log.Field, changes.LogPart},
			namedField{"base", l.Log.Base, changes.TruncationPart},
			namedField{"end", l.Log.end, changes.TruncationPart})
	}
	return all
}

// ReflectValueToInt converts a signed or unsigned integer.
func ReflectValueToInt(v reflect.Value) int {
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}

// ReadRole returns the server's role as an integer. Strings and types are hashed.
func (l *Layout) ReadRole(server unsafe.Pointer) int {
	if l.Role.kind != reflect.String && l.Role.kind != reflect.Interface {
		return l.Role.ReadInt(server)
	}
	role := l.Role.ReadValue(server)
	if role.Kind() == reflect.Interface {
		role = role.Elem()
	}
	switch {
	case !role.IsValid():
		return -1
	case role.Kind() == reflect.String:
		return hashString(role.String())
	case IsInteger(role.Kind()):
		return ReflectValueToInt(role)
	}
	return hashString(role.Type().String())
}

func hashString(text string) (hash int) {
	for _, c := range []byte(text) {
		hash = hash*31 + int(c)
	}
	return hash
}

// computeAssignmentParts computes changes.PartsOf for this server type.
func (l *Layout) computeAssignmentParts() {
	changes.PartsOf = make([]uint8, len(changes.Assignments))
	mark := func(which changes.Part, names ...string) {
		for i, assignment := range changes.Assignments {
			if assignment.ChangesAny(names) {
				changes.PartsOf[i] |= 1 << which
			}
		}
	}
	for _, named := range l.namedFields() {
		if named.field != nil {
			mark(named.part, qualifiedFieldNames(l.GoType, named.field.path)...)
		}
	}
	if l.Log != nil {
		entry, _ := DerefType(l.Log.Field.GoType.Elem())
		for i := 0; entry.Kind() == reflect.Struct && i < entry.NumField(); i++ {
			mark(changes.LogPart, qualifiedFieldNames(entry, entry.Field(i).Name)...)
		}
	}
	mark(changes.TermPart, " GetState ")
	mark(changes.LeaderPart, " GetState ")
}

// qualifiedFieldNames returns the fields along path in the format of Assignment.Fields. It returns
// nil if any of them belongs to another package, where assignments are not instrumented.
func qualifiedFieldNames(goType reflect.Type, path string) (all []string) {
	pkgPrefix := goType.PkgPath()
	for _, name := range strings.Split(path, ".") {
		goType, _ = DerefType(goType)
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

// holdsMatchIndexes reports whether f holds the followers' match indexes.
func holdsMatchIndexes(f *Field) bool { return f.isIntegerSlice() && matchName.matches(f.name) }

// BoolToInt returns 1 for true and 0 for false.
func BoolToInt(value bool) int {
	if value {
		return 1
	}
	return 0
}
