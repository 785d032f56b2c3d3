package mit

import (
	"math"
	"reflect"
	"strconv"

	"raftkit/internal/inspect"
	"raftkit/internal/trace"
)

// maxTraceDepth is the maximum nesting depth of traced structs.
const maxTraceDepth = 4

// addValue appends an abbreviated form of an arbitrary value from the student's code.
func addValue(l trace.Line, name string, value any) trace.Line {
	return append(appendValueSummary(l.AddKey(name), reflect.ValueOf(value), 0), ',')
}

func appendValueSummary(l trace.Line, v reflect.Value, depth int) trace.Line {
	switch kind := v.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return appendValueSummary(l, v.Elem(), depth) // null if v is nil
	case v.CanInt():
		return strconv.AppendInt(l, v.Int(), 10)
	case v.CanUint():
		return strconv.AppendUint(l, v.Uint(), 10)
	case v.CanFloat() && !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0): // not valid in JSON
		return strconv.AppendFloat(l, v.Float(), 'g', 4, 64)
	case kind == reflect.Bool:
		return strconv.AppendBool(l, v.Bool())
	case kind == reflect.String:
		return trace.AppendQuoted(l, v.String())
	case kind == reflect.Struct && depth < maxTraceDepth:
		l = append(l, '{')
		for i := range v.NumField() {
			l = l.AddKey(v.Type().Field(i).Name)
			l = append(appendValueSummary(l, v.Field(i), depth+1), ',')
		}
		return l.CloseList('}')
	case kind == reflect.Slice:
		if entry := inspect.EntryTypeOf(v.Type().Elem()); entry != nil {
			return appendEntryRuns(l, v, entry)
		}
		fallthrough
	case kind == reflect.Map:
		return append(l, '{').AddInt("size", v.Len()).CloseList('}')
	}
	return append(l, "null"...)
}

// appendEntryRuns appends entries in run-length encoding, as pairs of count and term.
func appendEntryRuns(l trace.Line, entries reflect.Value, entry *inspect.EntryType) trace.Line {
	var runs [][2]int
	for i := range entries.Len() {
		runs = trace.AddEntryToRuns(runs, entry.Term.ReadInt(entry.EntryAt(entries.UnsafePointer(), i)))
	}
	return trace.AppendPairs(l, runs)
}
