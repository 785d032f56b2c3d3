package tinykv

import (
	"bytes"
	"slices"
	"strconv"

	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// maxRowValueLen is the maximum number of bytes traced per row value.
const maxRowValueLen = 320

// RowsChanged is called when a write has changed these rows of a database.
func RowsChanged(database any, rows []Row) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if _, isKnown := stores[database]; isKnown && len(rows) > 0 {
		slices.SortFunc(rows, func(a, b Row) int { return bytes.Compare(a.Key, b.Key) })
		newRowsLine(database, rows).Write()
	}
}

// traceDatabase traces all rows of a database. This captures the rows that a test wrote before the
// database was assigned to a store.
func traceDatabase(database any) {
	if whole, ok := database.(interface{ RaftkitRows() []Row }); ok {
		newRowsLine(database, whole.RaftkitRows()).AddBool("whole", true).Write()
	}
}

func newRowsLine(database any, rows []Row) trace.Line {
	l := trace.NewLine().AddInt("disk", stores[database]).AddBool("raft", raftDatabases[database])
	return appendRows(l, rows)
}

// appendRows appends each row as its key, value and value size. The value of a deleted row is null.
func appendRows(l trace.Line, rows []Row) trace.Line {
	l = append(l.AddKey("rows"), '[')
	for _, row := range rows {
		l = append(trace.AppendHex(append(l, '['), row.Key), ',')
		if row.Value == nil {
			l = append(l, "null"...)
		} else {
			l = trace.AppendHex(l, row.Value[:min(len(row.Value), maxRowValueLen)])
		}
		l = append(strconv.AppendInt(append(l, ','), int64(len(row.Value)), 10), ']', ',')
	}
	return append(l.CloseList(']'), ',')
}
