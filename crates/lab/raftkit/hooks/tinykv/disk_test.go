package tinykv

import (
	"encoding/binary"
	"reflect"
	"strings"
	"testing"
	"time"

	"raftkit/internal/host"
	"raftkit/internal/protowire"
	"raftkit/internal/trace"
)

// encodeProto encodes a protobuf message from alternating field numbers and values.
func encodeProto(fields ...any) (data []byte) {
	for i := 0; i < len(fields); i += 2 {
		key := uint64(fields[i].(int)) << 3
		switch value := fields[i+1].(type) {
		case int:
			data = binary.AppendUvarint(binary.AppendUvarint(data, key), uint64(value))
		case []byte:
			data = binary.AppendUvarint(binary.AppendUvarint(data, key|2), uint64(len(value)))
			data = append(data, value...)
		}
	}
	return data
}

func encodeStateKey(prefix, region, suffix byte) []byte {
	return []byte{1, prefix, 0, 0, 0, 0, 0, 0, 0, region, suffix}
}

func encodeRegion(id int, from, to string, version int) []byte {
	return encodeProto(1, id, 2, []byte(from), 3, []byte(to), 4, encodeProto(1, 1, 2, version),
		5, encodeProto(1, id+1, 2, 1))
}

// After a split, the shrunken region must be traced before the new one. Otherwise both regions
// would appear to own the same keys.
func TestSplitTracesShrunkenRegionFirst(t *testing.T) {
	host.Lines = nil
	disk := new(int)
	RegisterDatabases(1, disk, new(string))
	PeerCreated(1, 1, 2, 1, encodeRegion(1, "", "", 1))
	PeerCreated(7, 1, 8, 1, encodeRegion(7, "m", "", 2))
	RowsCommitted(disk, []Row{
		{encodeStateKey(regionPrefix, 7, 1), encodeProto(2, encodeRegion(7, "m", "", 2))},
		{encodeStateKey(regionPrefix, 1, 1), encodeProto(2, encodeRegion(1, "", "m", 2))},
	})
	RowsCommitted(disk, []Row{
		{[]byte("default_x"), []byte("1")},
		{encodeStateKey(raftPrefix, 7, applyStateSuffix), encodeProto(1, 6)},
		{[]byte("default_b"), nil},
	})
	RowsCommitted(disk, []Row{{[]byte("default_a"), []byte("1")}})
	RowsCommitted(new(bool), []Row{{[]byte("default_x"), []byte("1")}})
	var traced []string
	for _, line := range host.Lines {
		if !strings.Contains(line, `"start"`) {
			traced = append(traced, line[:strings.Index(line, `"incarnation"`)]+line[strings.Index(line, ",")+1:])
		}
	}
	want := []string{
		`"group":1,"region":1`, `"group":7,"creates":1`, `"group":1,"region":1`, `"group":7,"region":1`,
		`"group":7,"wrote":1`, `"group":1,"wrote":1`,
	}
	if len(traced) != len(want) {
		t.Fatalf("%d lines: %v", len(traced), traced)
	}
	for i, begin := range want {
		if !strings.HasPrefix(traced[i], "{"+begin) {
			t.Errorf("got %s, want %s", traced[i], begin)
		}
	}
	if !strings.Contains(host.Lines[len(host.Lines)-2], `"index":6,"rows":1`) {
		t.Errorf("data and applied index should be traced in one line: %s",
			host.Lines[len(host.Lines)-2])
	}
}

func TestTruncatedProtobufKeepsOnlyCompleteFields(t *testing.T) {
	message := encodeRegion(1, "a", "m", 300)
	whole := protowire.Decode(message)
	for length := range message {
		got := protowire.Decode(message[:length])
		if len(got) >= len(whole) || !reflect.DeepEqual(got, whole[:len(got):len(got)]) && len(got) > 0 {
			t.Errorf("%d bytes: %v", length, got)
		}
	}
	if end := whole.Get(3).Bytes; string(end) != "m" {
		t.Errorf("%q", end)
	}
}

// A removed peer can be re-added with its old ID, but it starts with no state.
func TestReaddedPeerIsNewReplica(t *testing.T) {
	PeerCreated(20, 3, 21, 1, encodeRegion(20, "", "", 1))
	first := replicas[21]
	first.recordSavedRegion(encodeRegion(20, "", "", 1), peerStateTombstone)
	RegisterPeer(20, 3, 21)
	if replicas[21] != first {
		t.Error("a late message should not create a new replica")
	}
	PeerCreated(20, 3, 21, 0, nil)
	if first.number != 3 || replicaNumber(21) != 3+maxStores {
		t.Errorf("replica numbers: old %d, new %d", first.number, replicaNumber(21))
	}
}

// Some solutions persist the new region of a split before they create its peer.
func TestRegionSavedBeforePeerCreationIsTraced(t *testing.T) {
	data, log := new(int), new(int)
	RegisterDatabases(4, data, log)
	PeerCreated(30, 4, 31, 1, encodeRegion(30, "", "m", 2))
	RowsCommitted(data, []Row{{encodeStateKey(regionPrefix, 32, 1),
		encodeProto(2, encodeRegion(32, "m", "", 2))}})
	host.Lines = nil
	PeerCreated(32, 4, 33, 1, encodeRegion(32, "m", "", 2))
	if traced := strings.Join(host.Lines, ""); !strings.Contains(traced, `"group":32,"region":4`) {
		t.Errorf("region was not traced: %s", traced)
	}
	host.Lines = nil
	RowsCommitted(log, []Row{{encodeStateKey(regionPrefix, 32, 1),
		encodeProto(2, encodeRegion(32, "m", "", 1))}})
	if len(host.Lines) > 0 {
		t.Errorf("a region in the Raft database should be ignored: %v", host.Lines)
	}
}

func TestStrayKeysAreCountedAfterSplit(t *testing.T) {
	data := new(int)
	RegisterDatabases(5, data, new(int))
	PeerCreated(40, 5, 41, 1, encodeRegion(40, "", "m", 2))
	PeerCreated(42, 5, 43, 1, encodeRegion(42, "m", "", 2))
	RowsCommitted(data, []Row{{encodeStateKey(regionPrefix, 42, 1),
		encodeProto(2, encodeRegion(42, "m", "", 2))}})
	apply := func(index int, row Row) string {
		host.Lines = nil
		RowsCommitted(data, []Row{row, {encodeStateKey(raftPrefix, 40, applyStateSuffix),
			encodeProto(1, index)}})
		return strings.Join(host.Lines, "")
	}
	other := Row{[]byte("default_x"), []byte("1")}
	if traced := apply(8, other); strings.Contains(traced, "strays") || len(host.Lines) != 1 {
		t.Errorf("a key from before the split should not count as stray: %s", traced)
	}
	if traced := apply(9, other); !strings.Contains(traced, `"strays":1`) {
		t.Errorf("expected one stray key: %s", traced)
	}
	removal := Row{encodeStateKey(regionPrefix, 40, 1),
		encodeProto(1, peerStateTombstone, 2, encodeRegion(40, "", "m", 2))}
	if traced := apply(10, removal); strings.Contains(traced, "wrote") {
		t.Errorf("traced a write by a removed peer: %s", traced)
	}
}

func TestVoteClearedBeforeWriteIsNotReportedAsUnsaved(t *testing.T) {
	grant := Message{Kind: voteResponseKind, To: 3, Term: 7}
	voter := &replica{disk: savedPeer{hasRaft: true, term: 7}}
	for vote, want := range map[uint64]bool{0: true, 3: false} {
		if voter.peer = (&Peer{traced: PeerState{Term: 7,
			Vote: vote}}); grant.isPersisted(voter) != want {
			t.Errorf("in-memory vote %d: want isPersisted = %v", vote, want)
		}
	}
}

func TestRegionPeersAreTracedWithStoreIDs(t *testing.T) {
	peer := func(id, store byte) protowire.Field {
		return protowire.Field{Number: 5, Bytes: []byte{1 << 3, id, 2 << 3, store}}
	}
	got := string(appendRegionPeers(trace.Line{}, protowire.Fields{peer(9, 1), peer(7, 3), peer(8, 2)}))
	if want := `"members":[7,8,9],"stores":[3,2,1],`; got != want {
		t.Error(got)
	}
}

func TestStoreIsNotStalledWhileApplyingEntries(t *testing.T) {
	data := new(int)
	RegisterDatabases(13, data, new(int))
	PeerCreated(130, 13, 131, 1, encodeRegion(130, "", "", 1))
	workers[13] = &worker{since: time.Now().Add(-2 * stallTimeout)}
	defer delete(workers, 13)
	RowsCommitted(data, []Row{{encodeStateKey(raftPrefix, 130, applyStateSuffix), encodeProto(1, 8)}})
	if checkStalledWorkers(); workers[13].isStalled {
		t.Error("store is reported as stalled while it applies entries")
	}
}

func TestLogEndingBeforeSnapshotIsTraced(t *testing.T) {
	for last, lines := range map[uint64]int{8: 1, 9: 0} {
		host.Lines = nil
		r := &replica{disk: savedPeer{hasRaft: true, last: last, applied: 9}}
		(&Peer{Applied: func() uint64 { return 0 },
			replica: r, awaitsSnapshot: true}).OnAdvance()
		if len(host.Lines) != lines {
			t.Errorf("last index %d: unexpected trace %v", last, host.Lines)
		}
	}
}
