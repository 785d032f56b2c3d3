package raftkit

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unsafe"
)

// A field is a number, a text, a slice or a map somewhere in a server.
type field struct {
	name string // commitIndex
	path string // state.commitIndex
	// offsets lead to the field. Between two of them lies a pointer.
	offsets []uintptr
	kind    reflect.Kind
	goType  reflect.Type
	// pick leads on from the address to an element of an array or a map. It is nil for others.
	pick func(reflect.Value) reflect.Value
}

func (f *field) address(of unsafe.Pointer) unsafe.Pointer {
	for i, offset := range f.offsets {
		if i > 0 {
			of = *(*unsafe.Pointer)(of)
		}
		if of == nil {
			return nil
		}
		of = unsafe.Add(of, offset)
	}
	return of
}

// int reads a number, or -1 if a pointer to it is nil, or if an interface holds none.
func (f *field) int(of unsafe.Pointer) int {
	at := f.address(of)
	if at == nil {
		return -1
	}
	switch f.kind {
	case reflect.Int, reflect.Uint:
		return *(*int)(at)
	case reflect.Int64, reflect.Uint64:
		return int(*(*int64)(at))
	case reflect.Int32:
		return int(*(*int32)(at))
	case reflect.Uint32:
		return int(*(*uint32)(at))
	case reflect.Int16:
		return int(*(*int16)(at))
	case reflect.Uint16:
		return int(*(*uint16)(at))
	case reflect.Int8:
		return int(*(*int8)(at))
	case reflect.Uint8, reflect.Bool:
		return int(*(*uint8)(at))
	case reflect.Interface:
		if held := f.value(of).Elem(); isInteger(held.Kind()) {
			return toInt(held)
		}
	}
	return -1
}

// value gives maps and texts. It is invalid if a pointer to them is nil.
func (f *field) value(of unsafe.Pointer) reflect.Value {
	at := f.address(of)
	if at == nil {
		return reflect.Value{}
	}
	value := reflect.NewAt(f.goType, at).Elem()
	if f.pick != nil {
		return f.pick(value)
	}
	return value
}

func isInteger(kind reflect.Kind) bool { return kind >= reflect.Int && kind <= reflect.Uint64 }

// structsMax is how many structs may lie between a server and a field.
const structsMax = 3

// fieldsOf lists the fields of a struct, and then of all structs in it.
func fieldsOf(goType reflect.Type) []*field {
	var all []*field
	var visit func(way []uintptr, path string, outer ...reflect.Type)
	visit = func(way []uintptr, path string, outer ...reflect.Type) {
		of := outer[len(outer)-1]
		for i := range of.NumField() {
			part := of.Field(i)
			offsets := append([]uintptr{}, way...)
			offsets[len(offsets)-1] += part.Offset
			if implementations[part.Type] != nil {
				offsets[len(offsets)-1] += unsafe.Sizeof(uintptr(0)) // the type comes first
			}
			f := &field{name: part.Name, path: path + part.Name, offsets: offsets,
				kind: part.Type.Kind(), goType: part.Type}
			switch inner, isPointer := pointedTo(part.Type); {
			case part.Type.Kind() == reflect.Struct && part.Type.PkgPath() == "sync/atomic":
				if f.openAtomic() {
					all = append(all, f)
				}
			case isPointer && isInteger(inner.Kind()):
				f.kind, f.offsets = inner.Kind(), append(offsets, 0)
				all = append(all, f)
			case inner.Kind() != reflect.Struct || len(outer) > structsMax ||
				slices.Contains(outer, inner) || !isOfStudent(inner) || isMutex(inner):
				all = append(all, f)
			case isPointer:
				visit(append(offsets, 0), f.path+".", append(outer, inner)...)
			default:
				visit(offsets, f.path+".", append(outer, inner)...)
			}
		}
	}
	visit([]uintptr{0}, "", goType)
	slices.SortStableFunc(all, func(a, b *field) int {
		return strings.Count(a.path, ".") - strings.Count(b.path, ".")
	})
	return all
}

// longName also has the name of the struct: "snapshot.Index" is "snapshotIndex".
func (f *field) longName() string {
	parts := strings.Split(f.path, ".")
	return strings.Join(parts[max(0, len(parts)-2):], "")
}

// implementations has the type of the pointer in an interface that holds a server's log.
var implementations = map[reflect.Type]reflect.Type{}

// findImplementations looks into the interfaces of the first server, if its log is nowhere else.
// A log keeps its type, unlike for example a role.
func findImplementations(server reflect.Value) {
	goType := server.Type().Elem()
	if layouts[goType] != nil || findLog(fieldsOf(goType)) != nil {
		return
	}
	for _, f := range fieldsOf(goType) {
		if f.kind != reflect.Interface || f.goType.NumMethod() == 0 || !storageName.matches(f.name) {
			continue
		}
		if value := f.value(server.UnsafePointer()); value.IsValid() {
			held := value.Elem()
			if held.Kind() == reflect.Pointer && held.Elem().Kind() == reflect.Struct {
				implementations[f.goType] = held.Type()
			}
		}
	}
}

func pointedTo(goType reflect.Type) (inner reflect.Type, isPointer bool) {
	if held := implementations[goType]; held != nil {
		goType = held
	}
	if goType.Kind() == reflect.Pointer {
		return goType.Elem(), true
	}
	return goType, false
}

// openAtomic reads the number in an atomic.Int32 or its likes.
func (f *field) openAtomic() bool {
	inner, ok := f.goType.FieldByName("v")
	if !ok || !isInteger(inner.Type.Kind()) && inner.Type.Kind() != reflect.Interface {
		return false
	}
	f.kind, f.goType = inner.Type.Kind(), inner.Type
	f.offsets[len(f.offsets)-1] += inner.Offset
	return true
}

func isMutex(goType reflect.Type) bool { return goType.PkgPath() == "raftkit/sync" }

// isOfStudent tells whether a type belongs neither to the lab nor to Go.
func isOfStudent(goType reflect.Type) bool {
	path := goType.PkgPath()
	if goType.Name() == "Persister" || strings.HasSuffix(path, "labrpc") {
		return false
	}
	switch first, _, _ := strings.Cut(path, "/"); first {
	case "sync", "time", "testing", "math", "log", "context", "os", "bytes", "reflect", "io",
		"runtime", "container", "raftkit":
		return isMutex(goType)
	}
	return true
}

// A namePattern finds a field by the name that students give it.
type namePattern struct{ is, isNot *regexp.Regexp }

func pattern(is, isNot string) namePattern {
	p := namePattern{is: regexp.MustCompile("(?i)" + is)}
	if isNot != "" {
		p.isNot = regexp.MustCompile("(?i)" + isNot)
	}
	return p
}

func (p namePattern) matches(name string) bool {
	name = strings.ReplaceAll(name, "_", "")
	return p.is.MatchString(name) && !p.excludes(name)
}

func (p namePattern) excludes(name string) bool {
	return p.isNot != nil && p.isNot.MatchString(name)
}

// number finds the number with the best name. The struct around it counts, too: lastLog.Term is not
// the term of a server, and snapshot.Index tells where the log begins.
func (p namePattern) number(all []*field) *field {
	for _, isGood := range []func(f *field) bool{
		func(f *field) bool { return p.matches(f.name) && !p.excludes(f.longName()) },
		func(f *field) bool { return p.matches(f.name) },
		func(f *field) bool { return p.matches(f.longName()) },
	} {
		for _, f := range all {
			if isInteger(f.kind) && isGood(f) {
				return f
			}
		}
	}
	return nil
}

// state finds a number of the server. The name in the paper is the best one: leaderCommitIndex can
// stand before commitIndex. The number may be in an interface, such as an atomic.Value.
func (p namePattern) state(all []*field, inPaper string) *field {
	for _, f := range all {
		if isInteger(f.kind) && strings.EqualFold(f.path, inPaper) {
			return f
		}
	}
	if f := p.number(all); f != nil {
		return f
	}
	for _, f := range all {
		if f.kind == reflect.Interface && f.goType.NumMethod() == 0 && p.matches(f.name) {
			return f
		}
	}
	return nil
}

const notOfServer = "last|log|snap|incl|prev|time|count|num|chan|grant|recv|receiv|got"

// The names in a server, without underscores.
var (
	termName = pattern("^(cur|current|my|now)?term(id|num)?$|cur.*term", notOfServer)
	voteName = pattern("^vot(e|ed)?(for|to|id|ee|who|candidate.*)?$|vot.*(for|to)$", notOfServer)
	// These tell whether there is a vote, where no number means nobody.
	hasVotedName = pattern("^(is|has|have|already)?vot(e|ed)(state|status|flag|yet)?$", "")
	voteTermName = pattern("vot.*term$|term.*vot(e|ed)$", "")
	roleName     = pattern("^(.*state|.*role|.*status|identity|.*leader|kind|type|character|position|"+
		"who|rafttype|servertype|mode|id(en)?t.*)$", "vot|snap|log|persist")
	commitName = pattern("com+it.*(ind|idx|id$|log|pos|point|ptr|cursor)|"+
		"(last|max|highest|high).*com+it|^com+it(t?ed)?(to)?$", "term|time|count|chan|old|prev")
	appliedName = pattern("last.*appl|appl.*(ind|idx|id$|pos|point|ptr|cursor|upto)|^applied(to)?$",
		"term|time|count|chan")
	// The index at which the log begins after a snapshot.
	baseName = pattern("last.*incl.*(ind|idx)|incl.*(ind|idx)|snap.*(ind|idx|end|last|pos|id$)|"+
		"(ind|idx).*snap|(last|latest).*snap.*|.*base.*|.*offset.*|.*trunc.*|.*compact.*|"+
		"first.*(ind|idx|log)|start.*(ind|idx|log)|begin.*(ind|idx|log)|"+
		"(log|ind|idx).*(start|begin|first|head)|x.?index|zero.*ind|(ind|idx|index)0",
		"term|time|next|match|commit|appl|chan|size|count")
	endName = pattern("^(last|end|tail)(log)?(ind(ex)?|idx)$|"+
		"^log(end|last|tail)(ind(ex)?|idx)?$", "snap|incl")
	logName = pattern("log|entr", "apply|applied|pending|queue|buf|cache|tmp|temp")
	// An interface that can hold the log.
	storageName = pattern("log|entr|stor", "logger")
	// A text by which other servers know this one.
	ownName = pattern("^(my|own|self|server|node|peer)?(me|id|uuid|name)$", "")
	// The last entry that a leader knows of each follower.
	matchName = pattern("match|replicated|acked", "")
	// The terms of all entries, if the commands have a slice of their own.
	logTermsName = pattern("(log|entr).*term|term.*(log|entr)|^terms$", "last|prev|incl|snap")
)
