package raftkit

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strconv"
)

// valueMax is the maximum number of bytes traced per row value.
const valueMax = 320

// RowsChange is called when a write has changed these rows of a database.
func RowsChange(database any, rows []Row) {
	kitLock.Lock()
	defer kitLock.Unlock()
	if _, isKnown := stores[database]; isKnown && len(rows) > 0 {
		slices.SortFunc(rows, func(a, b Row) int { return bytes.Compare(a.Key, b.Key) })
		rowsLine(database, rows).write()
	}
}

// tellDatabase traces all rows, because the tests populate a database before any store owns it.
func tellDatabase(database any) {
	if whole, ok := database.(interface{ RaftkitRows() []Row }); ok {
		rowsLine(database, whole.RaftkitRows()).boolean("whole", true).write()
	}
}

func rowsLine(database any, rows []Row) line {
	return newLine().number("disk", stores[database]).boolean("raft", logs[database]).rows(rows)
}

// rows appends each row as its key, value and value size. The value of a deleted row is null.
func (l line) rows(rows []Row) line {
	l = append(l.key("rows"), '[')
	for i, row := range rows {
		if i > 0 {
			l = append(l, ',')
		}
		l = append(hexText(append(l, '['), row.Key), ',')
		if row.Value == nil {
			l = append(l, "null"...)
		} else {
			l = hexText(l, row.Value[:min(len(row.Value), valueMax)])
		}
		l = append(strconv.AppendInt(append(l, ','), int64(len(row.Value)), 10), ']')
	}
	return append(l, ']', ',')
}

func hexText(l line, data []byte) line {
	return append(hex.AppendEncode(append(l, '"'), data), '"')
}

func (l line) hex(name string, data []byte) line { return append(hexText(l.key(name), data), ',') }
