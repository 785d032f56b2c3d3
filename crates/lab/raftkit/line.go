package raftkit

import (
	"math"
	"reflect"
	"strconv"
	"unsafe"
)

const (
	// maxTextLen is the maximum number of bytes traced per string.
	maxTextLen = 40
	// maxTraceDepth is the maximum nesting depth of traced structs.
	maxTraceDepth = 4
)

// A line is a trace line under construction: an ASCII-only JSON object. Each field ends with a
// comma.
type line []byte

// spareLine is the buffer of the last line written, kept for reuse by newLine.
var spareLine line

func newLine() line {
	l := spareLine[:0]
	spareLine = nil
	return append(l, '{')
}

// addKey appends a quoted field name and a colon.
func (l line) addKey(name string) line {
	l = append(l, '"')
	l = append(l, name...)
	return append(l, '"', ':')
}

// closeList ends an array or object whose elements each end with a comma.
func (l line) closeList(bracket byte) line {
	if l[len(l)-1] == ',' {
		l = l[:len(l)-1]
	}
	return append(l, bracket)
}

// addInt appends an integer field.
func (l line) addInt(name string, n int) line {
	return append(strconv.AppendInt(l.addKey(name), int64(n), 10), ',')
}

// addBool appends a boolean field.
func (l line) addBool(name string, value bool) line {
	return append(strconv.AppendBool(l.addKey(name), value), ',')
}

// addText appends a string field, truncated to maxTextLen bytes.
func (l line) addText(name, text string) line {
	return append(appendQuoted(l.addKey(name), text), ',')
}

// addInts appends a field that holds an array of integers.
func (l line) addInts(name string, all []int) line {
	l = append(l.addKey(name), '[')
	for _, n := range all {
		l = append(strconv.AppendInt(l, int64(n), 10), ',')
	}
	return append(l.closeList(']'), ',')
}

// addValue appends an abbreviated form of an arbitrary value from the student's code.
func (l line) addValue(name string, value any) line {
	return append(appendValueSummary(l.addKey(name), reflect.ValueOf(value), 0), ',')
}

// addObject appends already encoded fields as a nested object, unless there are none.
func (l line) addObject(name string, fields line) line {
	if len(fields) == 0 {
		return l
	}
	l = append(append(l.addKey(name), '{'), fields...)
	return append(l.closeList('}'), ',')
}

// write terminates a line and sends it to the host. The line must not be used afterward.
func (l line) write() {
	l[len(l)-1] = '}'
	hostTrace(unsafe.Pointer(&l[0]), int32(len(l)))
	spareLine = l
}

func appendQuoted(l line, text string) line {
	l = append(l, '"')
	for i := range min(len(text), maxTextLen) {
		switch c := text[i]; {
		case c == '"' || c == '\\':
			l = append(l, '\\', c)
		case c < ' ' || c > '~':
			l = append(l, '.')
		default:
			l = append(l, c)
		}
	}
	return append(l, '"')
}

func appendValueSummary(l line, v reflect.Value, depth int) line {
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
		return appendQuoted(l, v.String())
	case kind == reflect.Struct && depth < maxTraceDepth:
		l = append(l, '{')
		for i := range v.NumField() {
			l = l.addKey(v.Type().Field(i).Name)
			l = append(appendValueSummary(l, v.Field(i), depth+1), ',')
		}
		return l.closeList('}')
	case kind == reflect.Slice:
		if entry := entryTypeOf(v.Type().Elem()); entry != nil {
			return appendEntryRuns(l, v, entry)
		}
		fallthrough
	case kind == reflect.Map:
		return append(l, '{').addInt("size", v.Len()).closeList('}')
	}
	return append(l, "null"...)
}

// appendEntryRuns appends entries in run-length encoding, as pairs of count and term.
func appendEntryRuns(l line, entries reflect.Value, entry *entryType) line {
	var runs [][2]int
	for i := range entries.Len() {
		runs = addEntryToRuns(runs, entry.term.readInt(entry.entryAt(entries.UnsafePointer(), i)))
	}
	return appendPairs(l, runs)
}

// addEntryToRuns adds one entry with this term to a run-length encoding.
func addEntryToRuns(runs [][2]int, term int) [][2]int {
	if n := len(runs); n > 0 && runs[n-1][1] == term {
		runs[n-1][0]++
		return runs
	}
	return append(runs, [2]int{1, term})
}

func appendPairs(l line, all [][2]int) line {
	l = append(l, '[')
	for _, p := range all {
		l = append(appendPair(l, p[0], p[1]), ',')
	}
	return l.closeList(']')
}

func appendPair(l line, a, b int) line {
	l = append(strconv.AppendInt(append(l, '['), int64(a), 10), ',')
	return append(strconv.AppendInt(l, int64(b), 10), ']')
}

// addEscaped appends a string field whose text needs no further escaping.
func (l line) addEscaped(name string, text []byte) line {
	l = append(l.addKey(name), '"')
	l = append(l, text...)
	return append(l, '"', ',')
}

// addPercentEncoded appends a string field without truncating it.
func (l line) addPercentEncoded(name, text string) line {
	l = append(l.addKey(name), '"')
	return append(appendPercentEncoded(l, text), '"', ',')
}

// addPair appends a field that holds an array of two integers.
func (l line) addPair(name string, a, b int) line {
	return append(appendPair(l.addKey(name), a, b), ',')
}

// addPairs appends a field that holds an array of pairs.
func (l line) addPairs(name string, all [][2]int) line {
	return append(appendPairs(l.addKey(name), all), ',')
}
