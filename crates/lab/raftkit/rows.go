package raftkit

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strconv"
)

// maxRowValueLen is the maximum number of bytes traced per row value.
const maxRowValueLen = 320

// RowsChanged is called when a write has changed these rows of a database.
func RowsChanged(database any, rows []Row) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if _, isKnown := stores[database]; isKnown && len(rows) > 0 {
		slices.SortFunc(rows, func(a, b Row) int { return bytes.Compare(a.Key, b.Key) })
		newRowsLine(database, rows).write()
	}
}

// traceDatabase traces all rows of a database. This captures the rows that a test wrote before the
// database was assigned to a store.
func traceDatabase(database any) {
	if whole, ok := database.(interface{ RaftkitRows() []Row }); ok {
		newRowsLine(database, whole.RaftkitRows()).addBool("whole", true).write()
	}
}

func newRowsLine(database any, rows []Row) line {
	return newLine().addInt("disk", stores[database]).addBool("raft", raftDatabases[database]).
		appendRows(rows)
}

// appendRows appends each row as its key, value and value size. The value of a deleted row is null.
func (l line) appendRows(rows []Row) line {
	l = append(l.addKey("rows"), '[')
	for _, row := range rows {
		l = append(appendHex(append(l, '['), row.Key), ',')
		if row.Value == nil {
			l = append(l, "null"...)
		} else {
			l = appendHex(l, row.Value[:min(len(row.Value), maxRowValueLen)])
		}
		l = append(strconv.AppendInt(append(l, ','), int64(len(row.Value)), 10), ']', ',')
	}
	return append(l.closeList(']'), ',')
}

func appendHex(l line, data []byte) line {
	return append(hex.AppendEncode(append(l, '"'), data), '"')
}

// addHex appends a field that holds hex-encoded bytes.
func (l line) addHex(name string, data []byte) line {
	return append(appendHex(l.addKey(name), data), ',')
}
