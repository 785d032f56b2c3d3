package raftkit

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

// An entryType describes how to read the entries of a log.
type entryType struct {
	isPointer bool
	size      uintptr
	term      *field
	index     *field // nil if entries do not store their index
	command   *field // nil if the command is not an interface
	// serviceIndex is the field that holds the index returned by Start. It is nil unless entries
	// store that index in addition to the log index.
	serviceIndex *field
}

// entryAt returns a pointer to entry i of a slice. It returns nil if the element is a nil pointer.
func (e *entryType) entryAt(slice unsafe.Pointer, i int) unsafe.Pointer {
	entry := unsafe.Add(slice, uintptr(i)*e.size)
	if e.isPointer {
		return *(*unsafe.Pointer)(entry)
	}
	return entry
}

// lastPositionInTerm returns the position of the last consecutive entry with the same term as entry
// i. It must be fast, because the log is read after every change. It returns i unless the term is
// an int or int64 stored inline in the entry.
func (e *entryType) lastPositionInTerm(slice unsafe.Pointer, i, length int) int {
	isWide := e.term.kind == reflect.Int || e.term.kind == reflect.Int64
	if !isWide || len(e.term.offsets) != 1 {
		return i
	}
	offset := e.term.offsets[0]
	term := *(*int64)(unsafe.Add(e.entryAt(slice, i), offset))
	for next := i + 1; next < length; next++ {
		entry := e.entryAt(slice, next)
		if entry == nil || *(*int64)(unsafe.Add(entry, offset)) != term {
			return next - 1
		}
	}
	return max(i, length-1)
}

var entryTypes = map[reflect.Type]*entryType{}

// entryTypeOf returns the layout of a log entry type, or nil if goType is not one.
func entryTypeOf(goType reflect.Type) *entryType {
	entry, isKnown := entryTypes[goType]
	if !isKnown {
		entry = cmp.Or(structTypeOf(goType), tupleTypeOf(goType))
		entryTypes[goType] = entry
	}
	return entry
}

// structTypeOf returns the layout of an entry that is a struct or a pointer to one. It returns nil
// for other types.
func structTypeOf(goType reflect.Type) *entryType {
	inner, isPointer := derefType(goType)
	if inner.Kind() != reflect.Struct {
		return nil
	}
	all := fieldsOf(inner)
	e := &entryType{isPointer: isPointer, size: goType.Size(), term: entryTermName.findInteger(all),
		command: findField(all, (*field).isInterface)}
	if e.term == nil && e.command != nil {
		e.term = findTermByElimination(all)
	}
	if e.term == nil || slices.ContainsFunc(all, isRPCEndpoint) {
		return nil
	}
	e.index, e.serviceIndex = logIndexName.findInteger(all), serviceIndexName.findInteger(all)
	if e.index == nil || e.serviceIndex == nil {
		e.index, e.serviceIndex = entryIndexName.findInteger(all), nil
	}
	return e
}

// isRPCEndpoint reports whether f is an RPC endpoint. This distinguishes a per-peer struct from a
// log entry, since both can contain a term.
func isRPCEndpoint(f *field) bool {
	inner, _ := derefType(f.goType)
	return inner.Name() == "ClientEnd"
}

// findTermByElimination finds a term field with an unconventional name: the only integer other than
// the index.
func findTermByElimination(all []*field) (term *field) {
	for _, f := range all {
		if isInteger(f.kind) && !entryIndexName.matches(f.name) {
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
func tupleTypeOf(goType reflect.Type) *entryType {
	kind := goType.Kind()
	isMap := kind == reflect.Map && goType.Key().Kind() == reflect.String
	isTuple := kind == reflect.Array || kind == reflect.Slice || isMap
	if !isTuple || goType.Elem().Kind() != reflect.Interface {
		return nil
	}
	entry := &entryType{size: goType.Size()}
	for i, name := range EntryElements {
		element := &field{offsets: []uintptr{0}, kind: reflect.Interface, goType: goType}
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
			entry.term = element
		} else if entry.command == nil || commandName.matches(name) {
			entry.command = element
		}
	}
	if entry.term == nil {
		return nil
	}
	return entry
}
