package trace

import (
	"strconv"
	"unsafe"

	"raftkit/internal/host"
)

const (
	// MaxTextLen is the maximum number of bytes traced per string.
	MaxTextLen = 40
)

// A Line is a trace line under construction: an ASCII-only JSON object. Each field ends with a
// comma.
type Line []byte

// spareLine is the buffer of the last line written, kept for reuse by NewLine.
var spareLine Line

// NewLine starts a line.
func NewLine() Line {
	l := spareLine[:0]
	spareLine = nil
	return append(l, '{')
}

// AddKey appends a quoted field name and a colon.
func (l Line) AddKey(name string) Line {
	l = append(l, '"')
	l = append(l, name...)
	return append(l, '"', ':')
}

// CloseList ends an array or object whose elements each end with a comma.
func (l Line) CloseList(bracket byte) Line {
	if l[len(l)-1] == ',' {
		l = l[:len(l)-1]
	}
	return append(l, bracket)
}

// AddInt appends an integer field.
func (l Line) AddInt(name string, n int) Line {
	return append(strconv.AppendInt(l.AddKey(name), int64(n), 10), ',')
}

// AddBool appends a boolean field.
func (l Line) AddBool(name string, value bool) Line {
	return append(strconv.AppendBool(l.AddKey(name), value), ',')
}

// AddText appends a string field, truncated to MaxTextLen bytes.
func (l Line) AddText(name, text string) Line {
	return append(AppendQuoted(l.AddKey(name), text), ',')
}

// AddInts appends a field that holds an array of integers.
func (l Line) AddInts(name string, all []int) Line {
	l = append(l.AddKey(name), '[')
	for _, n := range all {
		l = append(strconv.AppendInt(l, int64(n), 10), ',')
	}
	return append(l.CloseList(']'), ',')
}

// AddObject appends already encoded fields as a nested object, unless there are none.
func (l Line) AddObject(name string, fields Line) Line {
	if len(fields) == 0 {
		return l
	}
	l = append(append(l.AddKey(name), '{'), fields...)
	return append(l.CloseList('}'), ',')
}

// Write terminates a line and sends it to the host. The line must not be used afterward.
func (l Line) Write() {
	l[len(l)-1] = '}'
	host.Trace(unsafe.Pointer(&l[0]), int32(len(l)))
	spareLine = l
}

// AppendQuoted appends a JSON string. It truncates text and replaces non-ASCII bytes with dots.
func AppendQuoted(l Line, text string) Line {
	l = append(l, '"')
	for i := range min(len(text), MaxTextLen) {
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

// AddEntryToRuns adds one entry with this term to a run-length encoding.
func AddEntryToRuns(runs [][2]int, term int) [][2]int {
	if n := len(runs); n > 0 && runs[n-1][1] == term {
		runs[n-1][0]++
		return runs
	}
	return append(runs, [2]int{1, term})
}

// AppendPairs appends a JSON array of pairs.
func AppendPairs(l Line, all [][2]int) Line {
	l = append(l, '[')
	for _, p := range all {
		l = append(appendPair(l, p[0], p[1]), ',')
	}
	return l.CloseList(']')
}

func appendPair(l Line, a, b int) Line {
	l = append(strconv.AppendInt(append(l, '['), int64(a), 10), ',')
	return append(strconv.AppendInt(l, int64(b), 10), ']')
}

// AddEscaped appends a string field whose text needs no further escaping.
func (l Line) AddEscaped(name string, text []byte) Line {
	l = append(l.AddKey(name), '"')
	l = append(l, text...)
	return append(l, '"', ',')
}

// AddPercentEncoded appends a string field without truncating it.
func (l Line) AddPercentEncoded(name, text string) Line {
	l = append(l.AddKey(name), '"')
	return append(AppendPercentEncoded(l, text), '"', ',')
}

// AddPair appends a field that holds an array of two integers.
func (l Line) AddPair(name string, a, b int) Line {
	return append(appendPair(l.AddKey(name), a, b), ',')
}

// AddPairs appends a field that holds an array of pairs.
func (l Line) AddPairs(name string, all [][2]int) Line {
	return append(AppendPairs(l.AddKey(name), all), ',')
}

var (
	// LastCall is the latest request ID in the trace.
	LastCall int
	// LastIncarnation is the latest number that the trace has given to a started server or peer.
	LastIncarnation int
)
