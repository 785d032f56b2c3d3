package raftkit

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unsafe"
)

// A field locates a value, such as an integer, string, slice or map, inside a server.
type field struct {
	name string // commitIndex
	path string // state.commitIndex
	// offsets is the path to the field. A pointer is dereferenced between consecutive offsets.
	offsets []uintptr
	kind    reflect.Kind
	goType  reflect.Type
	// pick selects the element to read if the field is an array or a map. It is nil otherwise.
	pick func(reflect.Value) reflect.Value
}

func (f *field) address(base unsafe.Pointer) unsafe.Pointer {
	for i, offset := range f.offsets {
		if i > 0 {
			base = *(*unsafe.Pointer)(base)
		}
		if base == nil {
			return nil
		}
		base = unsafe.Add(base, offset)
	}
	return base
}

// readInt reads an integer. It returns -1 if a pointer on the path is nil or the value is not an
// integer.
func (f *field) readInt(base unsafe.Pointer) int {
	at := f.address(base)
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
		if held := f.readValue(base).Elem(); isInteger(held.Kind()) {
			return reflectValueToInt(held)
		}
	}
	return -1
}

// readValue returns the field's value, or the zero Value if a pointer on the path is nil.
func (f *field) readValue(base unsafe.Pointer) reflect.Value {
	at := f.address(base)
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

// maxStructDepth is the maximum nesting depth of a field within a server.
const maxStructDepth = 3

// fieldsOf lists the fields of a struct and of its nested structs, shallowest first.
func fieldsOf(goType reflect.Type) []*field {
	var all []*field
	var visit func(parentOffsets []uintptr, path string, outer ...reflect.Type)
	visit = func(parentOffsets []uintptr, path string, outer ...reflect.Type) {
		base := outer[len(outer)-1]
		for i := range base.NumField() {
			part := base.Field(i)
			offsets := append([]uintptr{}, parentOffsets...)
			offsets[len(offsets)-1] += part.Offset
			if implementations[part.Type] != nil {
				offsets[len(offsets)-1] += unsafe.Sizeof(uintptr(0)) // skip the type word
			}
			f := &field{name: part.Name, path: path + part.Name, offsets: offsets,
				kind: part.Type.Kind(), goType: part.Type}
			switch inner, isPointer := derefType(part.Type); {
			case part.Type.Kind() == reflect.Struct && part.Type.PkgPath() == "sync/atomic":
				if f.unwrapAtomic() {
					all = append(all, f)
				}
			case isPointer && isInteger(inner.Kind()):
				f.kind, f.offsets = inner.Kind(), append(offsets, 0)
				all = append(all, f)
			case !mayHoldState(inner) || len(outer) > maxStructDepth || slices.Contains(outer, inner):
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

// mayHoldState reports whether the fields of a type can be part of a server's Raft state.
func mayHoldState(goType reflect.Type) bool {
	return goType.Kind() == reflect.Struct && isStudentType(goType) && !isMutex(goType)
}

// nameWithParent returns the name prefixed with that of the parent field: "snapshot.Index" becomes
// "snapshotIndex".
func (f *field) nameWithParent() string {
	parts := strings.Split(f.path, ".")
	return strings.Join(parts[max(0, len(parts)-2):], "")
}

// implementations maps an interface type that holds a server's log to its concrete pointer type.
var implementations = map[reflect.Type]reflect.Type{}

// recordLogImplementations handles solutions that keep the log behind an interface. It records the
// concrete types of the interface fields that may hold the log, based on the first server. Caching
// them is safe because the concrete type of a log does not change.
func recordLogImplementations(server reflect.Value) {
	goType := server.Type().Elem()
	if layouts[goType] != nil || findLogLayout(fieldsOf(goType)) != nil {
		return
	}
	for _, f := range fieldsOf(goType) {
		if f.kind != reflect.Interface || f.goType.NumMethod() == 0 || !storageName.matches(f.name) {
			continue
		}
		if value := f.readValue(server.UnsafePointer()); value.IsValid() {
			held := value.Elem()
			if held.Kind() == reflect.Pointer && held.Elem().Kind() == reflect.Struct {
				implementations[f.goType] = held.Type()
			}
		}
	}
}

func derefType(goType reflect.Type) (inner reflect.Type, isPointer bool) {
	if held := implementations[goType]; held != nil {
		goType = held
	}
	if goType.Kind() == reflect.Pointer {
		return goType.Elem(), true
	}
	return goType, false
}

// derefValue follows pointers and interfaces. It returns the zero Value if one of them is nil.
func derefValue(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

// unwrapAtomic redirects f to the value inside an atomic.Int32 or a similar type, and reports
// whether it succeeded.
func (f *field) unwrapAtomic() bool {
	inner, ok := f.goType.FieldByName("v")
	if !ok || !isInteger(inner.Type.Kind()) && inner.Type.Kind() != reflect.Interface {
		return false
	}
	f.kind, f.goType = inner.Type.Kind(), inner.Type
	f.offsets[len(f.offsets)-1] += inner.Offset
	return true
}

func isMutex(goType reflect.Type) bool { return goType.PkgPath() == "raftkit/sync" }

// isStudentType reports whether a type is defined by the student rather than by the lab or the
// standard library. The kit's sync types also count.
func isStudentType(goType reflect.Type) bool {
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

// findField returns the first field that the first test accepts. If there is none, it tries the
// next test. It returns nil if no test accepts any field.
func findField(all []*field, tests ...func(*field) bool) *field {
	for _, accepts := range tests {
		if i := slices.IndexFunc(all, accepts); i >= 0 {
			return all[i]
		}
	}
	return nil
}

func (f *field) isInterface() bool { return f.kind == reflect.Interface }

func (f *field) isIntegerSlice() bool {
	return f.kind == reflect.Slice && isInteger(f.goType.Elem().Kind())
}

// A namePattern matches the names that students commonly give to a field.
type namePattern struct{ include, exclude *regexp.Regexp }

func newNamePattern(include, exclude string) namePattern {
	p := namePattern{include: regexp.MustCompile("(?i)" + include)}
	if exclude != "" {
		p.exclude = regexp.MustCompile("(?i)" + exclude)
	}
	return p
}

func (p namePattern) matches(name string) bool {
	name = strings.ReplaceAll(name, "_", "")
	return p.include.MatchString(name) && !p.excludes(name)
}

func (p namePattern) excludes(name string) bool {
	return p.exclude != nil && p.exclude.MatchString(name)
}

// findInteger returns the integer field whose name matches best, or nil. It also considers the name
// of the parent field, so that lastLog.Term is not mistaken for the server's term, and
// snapshot.Index is recognized as the start of the log.
func (p namePattern) findInteger(all []*field) *field {
	isOther := func(f *field) bool { return !isInteger(f.kind) }
	return findField(slices.DeleteFunc(slices.Clone(all), isOther),
		func(f *field) bool { return p.matches(f.name) && !p.excludes(f.nameWithParent()) },
		func(f *field) bool { return p.matches(f.name) },
		func(f *field) bool { return p.matches(f.nameWithParent()) })
}

// findStateField finds a state variable of the server. It prefers the name used in the Raft paper,
// because leaderCommitIndex may be declared before commitIndex. The value may be held in an
// interface, such as an atomic.Value.
func (p namePattern) findStateField(all []*field, paperName string) *field {
	isExact := func(f *field) bool {
		return isInteger(f.kind) && strings.EqualFold(f.path, paperName)
	}
	isBoxed := func(f *field) bool {
		return f.isInterface() && f.goType.NumMethod() == 0 && p.matches(f.name)
	}
	return cmp.Or(findField(all, isExact), p.findInteger(all), findField(all, isBoxed))
}

const nonStateNamePattern = "last|log|snap|incl|prev|time|count|num|chan|grant|recv|receiv|got"

// Patterns for the field names of a server, matched after removing underscores.
var (
	termName = newNamePattern("^(cur|current|my|now)?term(id|num)?$|cur.*term", nonStateNamePattern)
	voteName = newNamePattern("^vot(e|ed)?(for|to|id|ee|who|candidate.*)?$|vot.*(for|to)$",
		nonStateNamePattern)
	// hasVotedName matches a flag that indicates whether the server has voted. Solutions use such a
	// flag if their vote field has no sentinel value for "not voted".
	hasVotedName = newNamePattern("^(is|has|have|already)?vot(e|ed)(state|status|flag|yet)?$", "")
	voteTermName = newNamePattern("vot.*term$|term.*vot(e|ed)$", "")
	roleName     = newNamePattern("^(.*state|.*role|.*status|identity|.*leader|kind|type|character|position|"+
		"who|rafttype|servertype|mode|id(en)?t.*)$", "vot|snap|log|persist")
	commitName = newNamePattern("com+it.*(ind|idx|id$|log|pos|point|ptr|cursor)|"+
		"(last|max|highest|high).*com+it|^com+it(t?ed)?(to)?$", "term|time|count|chan|old|prev")
	appliedName = newNamePattern("last.*appl|appl.*(ind|idx|id$|pos|point|ptr|cursor|upto)|^applied(to)?$",
		"term|time|count|chan")
	// logBaseName matches the index at which the log starts after a snapshot.
	logBaseName = newNamePattern("last.*incl.*(ind|idx)|incl.*(ind|idx)|snap.*(ind|idx|end|last|pos|id$)|"+
		"(ind|idx).*snap|(last|latest).*snap.*|.*base.*|.*offset.*|.*trunc.*|.*compact.*|"+
		"first.*(ind|idx|log)|start.*(ind|idx|log)|begin.*(ind|idx|log)|"+
		"(log|ind|idx).*(start|begin|first|head)|x.?index|zero.*ind|(ind|idx|index)0",
		"term|time|next|match|commit|appl|chan|size|count")
	endName = newNamePattern("^(last|end|tail)(log)?(ind(ex)?|idx)$|"+
		"^log(end|last|tail)(ind(ex)?|idx)?$", "snap|incl")
	logName = newNamePattern("log|entr", "apply|applied|pending|queue|buf|cache|tmp|temp")
	// storageName matches an interface field that can hold the log.
	storageName = newNamePattern("log|entr|stor", "logger")
	// ownName matches a string field that identifies the server to its peers.
	ownName = newNamePattern("^(my|own|self|server|node|peer)?(me|id|uuid|name)$", "")
	// matchName matches the slice of the leader's match indexes.
	matchName = newNamePattern("match|replicated|acked", "")
	// logTermsName matches a slice of entry terms that is stored separately from the commands.
	logTermsName = newNamePattern("(log|entr).*term|term.*(log|entr)|^terms$",
		"last|prev|incl|snap")
)
