package inspect

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// A Field locates a value, such as an integer, string, slice or map, inside a server.
type Field struct {
	name string // commitIndex
	path string // state.commitIndex
	// Offsets is the path to the field. A pointer is dereferenced between consecutive offsets.
	Offsets []uintptr
	kind    reflect.Kind
	GoType  reflect.Type
	// pick selects the element to read if the field is an array or a map. It is nil otherwise.
	pick func(reflect.Value) reflect.Value
}

// Address returns the address of the field in base, or nil if a pointer on the path is nil.
func (f *Field) Address(base unsafe.Pointer) unsafe.Pointer {
	for i, offset := range f.Offsets {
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

// ReadInt reads an integer. It returns -1 if a pointer on the path is nil or the value is not an
// integer.
func (f *Field) ReadInt(base unsafe.Pointer) int {
	at := f.Address(base)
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
		if held := f.ReadValue(base).Elem(); IsInteger(held.Kind()) {
			return ReflectValueToInt(held)
		}
	}
	return -1
}

// ReadValue returns the field's value, or the zero Value if a pointer on the path is nil.
func (f *Field) ReadValue(base unsafe.Pointer) reflect.Value {
	at := f.Address(base)
	if at == nil {
		return reflect.Value{}
	}
	value := reflect.NewAt(f.GoType, at).Elem()
	if f.pick != nil {
		return f.pick(value)
	}
	return value
}

// IsInteger reports whether kind is a signed or unsigned integer.
func IsInteger(kind reflect.Kind) bool { return kind >= reflect.Int && kind <= reflect.Uint64 }

// MaxStructDepth is the maximum nesting depth of a field within a server.
const MaxStructDepth = 3

// fieldsOf lists the fields of a struct and of its nested structs, shallowest first.
func fieldsOf(goType reflect.Type) []*Field {
	var all []*Field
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
			f := &Field{name: part.Name, path: path + part.Name, Offsets: offsets,
				kind: part.Type.Kind(), GoType: part.Type}
			switch inner, isPointer := DerefType(part.Type); {
			case part.Type.Kind() == reflect.Struct && part.Type.PkgPath() == "sync/atomic":
				if f.unwrapAtomic() {
					all = append(all, f)
				}
			case isPointer && IsInteger(inner.Kind()):
				f.kind, f.Offsets = inner.Kind(), append(offsets, 0)
				all = append(all, f)
			case !mayHoldState(inner) || len(outer) > MaxStructDepth || slices.Contains(outer, inner):
				all = append(all, f)
			case isPointer:
				visit(append(offsets, 0), f.path+".", append(outer, inner)...)
			default:
				visit(offsets, f.path+".", append(outer, inner)...)
			}
		}
	}
	visit([]uintptr{0}, "", goType)
	slices.SortStableFunc(all, func(a, b *Field) int {
		return strings.Count(a.path, ".") - strings.Count(b.path, ".")
	})
	return all
}

// mayHoldState reports whether the fields of a type can be part of a server's Raft state.
func mayHoldState(goType reflect.Type) bool {
	return goType.Kind() == reflect.Struct && IsStudentType(goType) && !isMutex(goType)
}

// nameWithParent returns the name prefixed with that of the parent field: "snapshot.Index" becomes
// "snapshotIndex".
func (f *Field) nameWithParent() string {
	parts := strings.Split(f.path, ".")
	return strings.Join(parts[max(0, len(parts)-2):], "")
}

// implementations maps an interface type that holds a server's log to its concrete pointer type.
var implementations = map[reflect.Type]reflect.Type{}

// RecordLogImplementations handles solutions that keep the log behind an interface. It records the
// concrete types of the interface fields that may hold the log, based on the first server. Caching
// them is safe because the concrete type of a log does not change.
func RecordLogImplementations(server reflect.Value) {
	goType := server.Type().Elem()
	if Layouts[goType] != nil || findLogLayout(fieldsOf(goType)) != nil {
		return
	}
	for _, f := range fieldsOf(goType) {
		if f.kind != reflect.Interface || f.GoType.NumMethod() == 0 || !storageName.matches(f.name) {
			continue
		}
		if value := f.ReadValue(server.UnsafePointer()); value.IsValid() {
			held := value.Elem()
			if held.Kind() == reflect.Pointer && held.Elem().Kind() == reflect.Struct {
				implementations[f.GoType] = held.Type()
			}
		}
	}
}

// DerefType returns the type that a pointer refers to. Any other type is returned unchanged.
func DerefType(goType reflect.Type) (inner reflect.Type, isPointer bool) {
	if held := implementations[goType]; held != nil {
		goType = held
	}
	if goType.Kind() == reflect.Pointer {
		return goType.Elem(), true
	}
	return goType, false
}

// DerefValue follows pointers and interfaces. It returns the zero Value if one of them is nil.
func DerefValue(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

// unwrapAtomic redirects f to the value inside an atomic.Int32 or a similar type, and reports
// whether it succeeded.
func (f *Field) unwrapAtomic() bool {
	inner, ok := f.GoType.FieldByName("v")
	if !ok || !IsInteger(inner.Type.Kind()) && inner.Type.Kind() != reflect.Interface {
		return false
	}
	f.kind, f.GoType = inner.Type.Kind(), inner.Type
	f.Offsets[len(f.Offsets)-1] += inner.Offset
	return true
}

func isMutex(goType reflect.Type) bool { return goType.PkgPath() == "raftkit/sync" }

// IsStudentType reports whether a type is defined by the student rather than by the lab or the
// standard library. The kit's sync types also count.
func IsStudentType(goType reflect.Type) bool {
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
func findField(all []*Field, tests ...func(*Field) bool) *Field {
	for _, accepts := range tests {
		if i := slices.IndexFunc(all, accepts); i >= 0 {
			return all[i]
		}
	}
	return nil
}

func (f *Field) isInterface() bool { return f.kind == reflect.Interface }

func (f *Field) isIntegerSlice() bool {
	return f.kind == reflect.Slice && IsInteger(f.GoType.Elem().Kind())
}
