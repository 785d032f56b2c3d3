package raftkit

import (
	"encoding/binary"
	"reflect"
	"strings"
	"testing"
	"time"
)

// proto encodes a protobuf message from alternating field numbers and values.
func proto(fields ...any) (data []byte) {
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

func stateKey(prefix, region, suffix byte) []byte {
	return []byte{1, prefix, 0, 0, 0, 0, 0, 0, 0, region, suffix}
}

func regionOf(id int, from, to string, version int) []byte {
	return proto(1, id, 2, []byte(from), 3, []byte(to), 4, proto(1, 1, 2, version),
		5, proto(1, id+1, 2, 1))
}

// TestCommitsTracesAtomicWrites splits a region. The shrunken region must be traced first, or both
// would appear to own the same keys.
func TestCommitsTracesAtomicWrites(t *testing.T) {
	hostLines = nil
	disk := new(int)
	DisksOf(1, disk, new(string))
	PeerMade(1, 1, 2, 1, regionOf(1, "", "", 1))
	PeerMade(7, 1, 8, 1, regionOf(7, "m", "", 2))
	Commits(disk, []Row{
		{stateKey(regionPrefix, 7, 1), proto(2, regionOf(7, "m", "", 2))},
		{stateKey(regionPrefix, 1, 1), proto(2, regionOf(1, "", "m", 2))},
	})
	Commits(disk, []Row{
		{[]byte("default_x"), []byte("1")},
		{stateKey(raftPrefix, 7, applyState), proto(1, 6)},
		{[]byte("default_b"), nil},
	})
	Commits(disk, []Row{{[]byte("default_a"), []byte("1")}})
	Commits(new(bool), []Row{{[]byte("default_x"), []byte("1")}})
	var told []string
	for _, line := range hostLines {
		if !strings.Contains(line, `"start"`) {
			told = append(told, line[:strings.Index(line, `"life"`)]+line[strings.Index(line, ",")+1:])
		}
	}
	want := []string{
		`"group":1,"region":1`, `"group":1,"region":1`, `"group":7,"region":1`,
		`"group":7,"wrote":1`, `"group":1,"wrote":1`,
	}
	if len(told) != len(want) {
		t.Fatalf("%d lines: %v", len(told), told)
	}
	for i, begin := range want {
		if !strings.HasPrefix(told[i], "{"+begin) {
			t.Errorf("%s, and not %s", told[i], begin)
		}
	}
	if !strings.Contains(hostLines[len(hostLines)-2], `"index":6,"rows":1`) {
		t.Errorf("data and index are apart: %s", hostLines[len(hostLines)-2])
	}
}

func TestTruncatedProtobufDecodesPrefix(t *testing.T) {
	message := regionOf(1, "a", "m", 300)
	whole := messageOf(message)
	for length := range message {
		got := messageOf(message[:length])
		if len(got) >= len(whole) || !reflect.DeepEqual(got, whole[:len(got):len(got)]) && len(got) > 0 {
			t.Errorf("%d bytes: %v", length, got)
		}
	}
	if end := whole.bytes(3); string(end) != "m" {
		t.Errorf("%q", end)
	}
}

// A removed peer can be re-added with its old ID, but it starts with no state.
func TestReaddedPeerIsNewReplica(t *testing.T) {
	PeerMade(20, 3, 21, 1, regionOf(20, "", "", 1))
	first := replicas[21]
	first.saveRegion(regionOf(20, "", "", 1), tombstone)
	PeerKnown(20, 3, 21)
	if replicas[21] != first {
		t.Error("a late message is no start")
	}
	PeerMade(20, 3, 21, 0, nil)
	if first.number != 3 || numberOf(21) != 3+storesMax {
		t.Errorf("%d, then %d", first.number, numberOf(21))
	}
}

// Some solutions persist the new region of a split before they create its peer.
func TestRegionSavedBeforePeerIsTraced(t *testing.T) {
	data, log := new(int), new(int)
	DisksOf(4, data, log)
	PeerMade(30, 4, 31, 1, regionOf(30, "", "m", 2))
	Commits(data, []Row{{stateKey(regionPrefix, 32, 1), proto(2, regionOf(32, "m", "", 2))}})
	hostLines = nil
	PeerMade(32, 4, 33, 1, regionOf(32, "m", "", 2))
	if told := strings.Join(hostLines, ""); !strings.Contains(told, `"group":32,"region":4`) {
		t.Errorf("the region is not told: %s", told)
	}
	hostLines = nil
	Commits(log, []Row{{stateKey(regionPrefix, 32, 1), proto(2, regionOf(32, "m", "", 1))}})
	if len(hostLines) > 0 {
		t.Errorf("nobody reads a region from the log's database: %v", hostLines)
	}
}

func TestStrayKeysAreCountedAfterSplit(t *testing.T) {
	data := new(int)
	DisksOf(5, data, new(int))
	PeerMade(40, 5, 41, 1, regionOf(40, "", "m", 2))
	PeerMade(42, 5, 43, 1, regionOf(42, "m", "", 2))
	Commits(data, []Row{{stateKey(regionPrefix, 42, 1), proto(2, regionOf(42, "m", "", 2))}})
	applies := func(index int, row Row) string {
		hostLines = nil
		Commits(data, []Row{row, {stateKey(raftPrefix, 40, applyState), proto(1, index)}})
		return strings.Join(hostLines, "")
	}
	other := Row{[]byte("default_x"), []byte("1")}
	if told := applies(8, other); strings.Contains(told, "strays") || len(hostLines) != 1 {
		t.Errorf("the key may be of an entry before the split: %s", told)
	}
	if told := applies(9, other); !strings.Contains(told, `"strays":1`) {
		t.Errorf("no stray: %s", told)
	}
	removal := Row{stateKey(regionPrefix, 40, 1), proto(1, tombstone, 2, regionOf(40, "", "m", 2))}
	if told := applies(10, removal); strings.Contains(told, "wrote") {
		t.Errorf("the peer seems to apply after its removal: %s", told)
	}
}

func TestVoteClearedBeforeWriteCountsAsSaved(t *testing.T) {
	yes := Message{Kind: voteAnswer, To: 3, Term: 7}
	voter := &replica{disk: savedPeer{hasRaft: true, term: 7}}
	for vote, want := range map[uint64]bool{0: true, 3: false} {
		if voter.peer = (&Peer{told: PeerNumbers{Term: 7, Vote: vote}}); yes.isSaved(voter) != want {
			t.Errorf("with vote %d in memory, saved is not %v", vote, want)
		}
	}
}

func TestPeersAreTracedWithStores(t *testing.T) {
	peer := func(id, store byte) protoField {
		return protoField{number: 5, bytes: []byte{1 << 3, id, 2 << 3, store}}
	}
	got := string(line{}.peersOf(protoFields{peer(9, 1), peer(7, 3), peer(8, 2)}))
	if want := `"members":[7,8,9],"stores":[3,2,1],`; got != want {
		t.Error(got)
	}
}

func TestApplyingStoreIsNotStalled(t *testing.T) {
	data := new(int)
	DisksOf(13, data, new(int))
	PeerMade(130, 13, 131, 1, regionOf(130, "", "", 1))
	workers[13] = &worker{since: time.Now().Add(-2 * stillTime)}
	defer delete(workers, 13)
	Commits(data, []Row{{stateKey(raftPrefix, 130, applyState), proto(1, 8)}})
	if lookAtWorkers(); workers[13].isStill {
		t.Error("it seems to stand still")
	}
}

func TestLogEndingBeforeSnapshotIsTraced(t *testing.T) {
	for last, lines := range map[uint64]int{8: 1, 9: 0} {
		hostLines = nil
		r := &replica{disk: savedPeer{hasRaft: true, last: last, applied: 9}}
		(&Peer{replica: r, awaitsSnapshot: true}).Advances()
		if len(hostLines) != lines {
			t.Errorf("the log ends at %d: %v", last, hostLines)
		}
	}
}
