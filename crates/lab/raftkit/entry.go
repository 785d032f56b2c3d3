package raftkit

import (
	"reflect"
	"slices"
	"unsafe"
)

// The names in an entry.
var (
	entryTermName  = pattern("^(log|entry)?(cur|current)?term(id|num)?$|term$|epoch", "snap")
	entryIndexName = pattern("^(log|entry|command|cmd|cur(rent)?)?(ind(ex)?|idx|id|pos)$", "")
	commandName    = pattern("com+and|cmd", "")
	// An entry can have both, if the service does not get all entries.
	logIndexName     = pattern("^(log|entry)?(ind(ex)?|idx)$", "")
	serviceIndexName = pattern("^(command|cmd)(ind(ex)?|idx)$", "")
)

// An entryType tells how to read the entries of a log.
type entryType struct {
	isPointer bool
	size      uintptr
	term      *field
	index     *field // nil if entries do not have one
	command   *field // nil if it is no interface
	// serviceIndex is what Start answers. It is nil unless an entry has it beside its index.
	serviceIndex *field
}

// at gives the entry with this number in a slice, or nil.
func (e *entryType) at(slice unsafe.Pointer, i int) unsafe.Pointer {
	entry := unsafe.Add(slice, uintptr(i)*e.size)
	if e.isPointer {
		return *(*unsafe.Pointer)(entry)
	}
	return entry
}

// lastOfTerm gives the last of the entries that have the same term as entry i. A long log is read
// after each change, so this must be quick. It gives i if the terms are in an unusual place.
func (e *entryType) lastOfTerm(slice unsafe.Pointer, i, length int) int {
	isWide := e.term.kind == reflect.Int || e.term.kind == reflect.Int64
	if !isWide || len(e.term.offsets) != 1 {
		return i
	}
	offset := e.term.offsets[0]
	term := *(*int64)(unsafe.Add(e.at(slice, i), offset))
	for next := i + 1; next < length; next++ {
		entry := unsafe.Add(slice, uintptr(next)*e.size)
		if e.isPointer {
			entry = *(*unsafe.Pointer)(entry)
		}
		if entry == nil || *(*int64)(unsafe.Add(entry, offset)) != term {
			return next - 1
		}
	}
	return max(i, length-1)
}

var entryTypes = map[reflect.Type]*entryType{}

// entryTypeOf gives nil if a type is no entry: it has no term.
func entryTypeOf(goType reflect.Type) *entryType {
	entry, isKnown := entryTypes[goType]
	if isKnown {
		return entry
	}
	if inner, isPointer := pointedTo(goType); inner.Kind() == reflect.Struct {
		all := fieldsOf(inner)
		term := entryTermName.number(all)
		if term == nil {
			term = onlyNumberBesideCommand(all)
		}
		if term != nil && !slices.ContainsFunc(all, isOfConnection) {
			entry = &entryType{isPointer: isPointer, size: goType.Size(), term: term}
			entry.findIndexes(all)
			for _, f := range all {
				if entry.command == nil && f.kind == reflect.Interface {
					entry.command = f
				}
			}
		}
	}
	if entry == nil {
		entry = tupleTypeOf(goType)
	}
	entryTypes[goType] = entry
	return entry
}

// isOfConnection tells a struct about another server from an entry. Both can lead to a term.
func isOfConnection(f *field) bool {
	inner, _ := pointedTo(f.goType)
	return inner.Name() == "ClientEnd"
}

func (e *entryType) findIndexes(all []*field) {
	e.index, e.serviceIndex = logIndexName.number(all), serviceIndexName.number(all)
	if e.index == nil || e.serviceIndex == nil {
		e.index, e.serviceIndex = entryIndexName.number(all), nil
	}
}

// onlyNumberBesideCommand finds the term of an entry that has a name of its own.
func onlyNumberBesideCommand(all []*field) (term *field) {
	hasCommand := false
	for _, f := range all {
		switch {
		case f.kind == reflect.Interface:
			hasCommand = true
		case !isInteger(f.kind) || entryIndexName.matches(f.name):
		case term != nil:
			return nil
		default:
			term = f
		}
	}
	if !hasCommand {
		return nil
	}
	return term
}

// EntryElements names the elements of an entry that is no struct. The builder takes them from the
// student's literal: "[2]any{command, rf.currentTerm}", or the keys of a map.
var EntryElements []string

// tupleTypeOf reads entries that are arrays, slices or maps of interfaces. It gives nil for others.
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
