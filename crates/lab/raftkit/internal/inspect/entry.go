package inspect

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"
)

// Patterns for the field names of a log entry.
var (
	entryTermName  = newNamePattern("^(log|entry)?(cur|current)?term(id|num)?$|term$|epoch", "snap")
	entryIndexName = newNamePattern("^(log|entry|command|cmd|cur(rent)?)?(ind(ex)?|idx|id|pos)$",
		"")
	commandName = newNamePattern("com+and|cmd", "")
	// An entry can store both its log index and the index that the service sees. The two differ if
	// some entries are not delivered to the service.
	logIndexName     = newNamePattern("^(log|entry)?(ind(ex)?|idx)$", "")
	serviceIndexName = newNamePattern("^(command|cmd)(ind(ex)?|idx)$", "")
)

// An EntryType describes how to read the entries of a log.
type EntryType struct {
	isPointer bool
	size      uintptr
	Term      *Field
	Index     *Field // nil if entries do not store their index
	Command   *Field // nil if the command is not an interface
	// ServiceIndex is the field that holds the index returned by Start. It is nil unless entries
	// store that index in addition to the log index.
	ServiceIndex *Field
}

// EntryAt returns a pointer to entry i of a slice. It returns nil if the element is a nil pointer.
func (e *EntryType) EntryAt(slice unsafe.Pointer, i int) unsafe.Pointer {
	entry := unsafe.Add(slice, uintptr(i)*e.size)
	if e.isPointer {
		return *(*unsafe.Pointer)(entry)
	}
	return entry
}

// lastPositionInTerm returns the position of the last consecutive entry with the same term as entry
// i. It must be fast, because the log is read after every change. It returns i unless the term is
// an int or int64 stored inline in the entry.
func (e *EntryType) lastPositionInTerm(slice unsafe.Pointer, i, length int) int {
	isWide := e.Term.kind == reflect.Int || e.Term.kind == reflect.Int64
	if !isWide || len(e.Term.Offsets) != 1 {
		return i
	}
	offset := e.Term.Offsets[0]
	term := *(*int64)(unsafe.Add(e.EntryAt(slice, i), offset))
	for next := i + 1; next < length; next++ {
		entry := e.EntryAt(slice, next)
		if entry == nil || *(*int64)(unsafe.Add(entry, offset)) != term {
			return next - 1
		}
	}
	return max(i, length-1)
}

var entryTypes = map[reflect.Type]*EntryType{}

// EntryTypeOf returns the layout of a log entry type, or nil if GoType is not one.
func EntryTypeOf(goType reflect.Type) *EntryType {
	entry, isKnown := entryTypes[goType]
	if !isKnown {
		entry = cmp.Or(structTypeOf(goType), tupleTypeOf(goType))
		entryTypes[goType] = entry
	}
	return entry
}

// structTypeOf returns the layout of an entry that is a struct or a pointer to one. It returns nil
// for other types.
func structTypeOf(goType reflect.Type) *EntryType {
	inner, isPointer := DerefType(goType)
	if inner.Kind() != reflect.Struct {
		return nil
	}
	all := fieldsOf(inner)
	e := &EntryType{isPointer: isPointer, size: goType.Size(), Term: entryTermName.findInteger(all),
		Command: findField(all, (*Field).isInterface)}
	if e.Term == nil && e.Command != nil {
		e.Term = findTermByElimination(all)
	}
	if e.Term == nil || slices.ContainsFunc(all, isRPCEndpoint) {
		return nil
	}
	e.Index, e.ServiceIndex = logIndexName.findInteger(all), serviceIndexName.findInteger(all)
	if e.Index == nil || e.ServiceIndex == nil {
		e.Index, e.ServiceIndex = entryIndexName.findInteger(all), nil
	}
	return e
}

// isRPCEndpoint reports whether f is an RPC endpoint. This distinguishes a per-peer struct from a
// log entry, since both can contain a term.
func isRPCEndpoint(f *Field) bool {
	inner, _ := DerefType(f.GoType)
	return inner.Name() == "ClientEnd"
}

// findTermByElimination finds a term field with an unconventional name: the only integer other than
// the index.
func findTermByElimination(all []*Field) (term *Field) {
	for _, f := range all {
		if IsInteger(f.kind) && !entryIndexName.matches(f.name) {
			if term != nil {
				return nil
			}
			term = f
		}
	}
	return term
}

// EntryElements holds the element names of a log entry that is an array, slice or map instead of a
// struct. The builder takes them from the student's literal, such as "[2]any{command,
// rf.currentTerm}", or from the keys of a map.
var EntryElements []string

// tupleTypeOf returns the layout of an entry that is an array, slice or map of interfaces. It
// returns nil for other types.
func tupleTypeOf(goType reflect.Type) *EntryType {
	kind := goType.Kind()
	isMap := kind == reflect.Map && goType.Key().Kind() == reflect.String
	isTuple := kind == reflect.Array || kind == reflect.Slice || isMap
	if !isTuple || goType.Elem().Kind() != reflect.Interface {
		return nil
	}
	entry := &EntryType{size: goType.Size()}
	for i, name := range EntryElements {
		element := &Field{Offsets: []uintptr{0}, kind: reflect.Interface, GoType: goType}
		element.pick = func(tuple reflect.Value) (value reflect.Value) {
			if isMap {
				value = tuple.MapIndex(reflect.ValueOf(name).Convert(goType.Key()))
			} else if i < tuple.Len() {
				value = tuple.Index(i)
			}
			if !value.IsValid() {
				return reflect.Zero(goType.Elem())
			}
			return value
		}
		if entryTermName.matches(name) {
			entry.Term = element
		} else if entry.Command == nil || commandName.matches(name) {
			entry.Command = element
		}
	}
	if entry.Term == nil {
		return nil
	}
	return entry
}
