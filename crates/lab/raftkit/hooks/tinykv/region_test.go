package tinykv

import (
	"strings"
	"testing"

	"raftkit/internal/host"
)

// traceOfWrite returns the lines that one write adds to the trace.
func traceOfWrite(database any, rows ...Row) string {
	host.Lines = nil
	RowsCommitted(database, rows)
	return strings.Join(host.Lines, "")
}

func regionRow(id int, from, to string) Row {
	return Row{encodeStateKey(regionPrefix, byte(id), 1), encodeProto(2, encodeRegion(id, from, to, 2))}
}

func appliedRow(region byte, index int) Row {
	return Row{encodeStateKey(raftPrefix, region, applyStateSuffix), encodeProto(1, index)}
}

var rowAfterSplitKey = Row{[]byte("default_x"), []byte("1")}

func TestKeyOfUnsavedRegionIsNotCreditedToOldRegion(t *testing.T) {
	data := new(int)
	RegisterDatabases(101, data, new(int))
	PeerCreated(200, 101, 1201, 1, encodeRegion(200, "", "", 1))
	PeerCreated(202, 101, 1203, 1, encodeRegion(202, "m", "", 2))
	traced := traceOfWrite(data, rowAfterSplitKey) +
		traceOfWrite(data, rowAfterSplitKey, appliedRow(202, 6))
	if strings.Contains(traced, `"group":200`) || strings.Contains(traced, "strays") {
		t.Error(traced)
	}
}

func TestKeyIsNotCreditedWhileAnotherPeerApplies(t *testing.T) {
	data := new(int)
	RegisterDatabases(102, data, new(int))
	PeerCreated(210, 102, 1211, 1, encodeRegion(210, "", "m", 2))
	PeerCreated(212, 102, 1213, 1, encodeRegion(212, "m", "", 2))
	replicas[1211].peer = &Peer{Commit: func() uint64 { return 8 }}
	traceOfWrite(data, regionRow(212, "m", ""), appliedRow(210, 7))
	if traced := traceOfWrite(data, rowAfterSplitKey); traced != "" {
		t.Errorf("entry 8 of the other region may have written the key: %s", traced)
	}
	traceOfWrite(data, appliedRow(210, 8))
	if traced := traceOfWrite(data, rowAfterSplitKey); !strings.Contains(traced, `"group":212`) {
		t.Errorf("only the owner can have written the key: %s", traced)
	}
}

func TestSplitReplacesUninitializedPeerWithOtherID(t *testing.T) {
	data := new(int)
	RegisterDatabases(103, data, new(int))
	PeerCreated(220, 103, 1221, 1, encodeRegion(220, "", "", 1))
	PeerCreated(222, 103, 1229, 0, nil)
	if traced := traceOfWrite(data, regionRow(222, "m", "")); traced != "" {
		t.Errorf("the uninitialized peer did not save the region: %s", traced)
	}
	PeerCreated(222, 103, 1223, 1, encodeRegion(222, "m", "", 2))
	if len(host.Lines) != 3 || !strings.Contains(host.Lines[1], `"creates":119`) ||
		!strings.Contains(host.Lines[2], `"region":119`) {
		t.Error(host.Lines)
	}
}

func TestUninitializedPeerGetsRegionWithAppliedIndex(t *testing.T) {
	data := new(int)
	RegisterDatabases(104, data, new(int))
	PeerCreated(230, 104, 1231, 0, nil)
	traced := traceOfWrite(data, appliedRow(230, 9), regionRow(230, "m", ""))
	if !strings.HasPrefix(traced, `{"group":230,"region":104`) {
		t.Error(traced)
	}
}
