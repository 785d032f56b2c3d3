package raftkit

import (
	"reflect"
	"slices"
	"testing"
)

type snapshotRecorder struct{ indexes []int }

func (r *snapshotRecorder) Snapshot(index int, _ []byte) { r.indexes = append(r.indexes, index) }

type serviceMessage struct {
	CommandValid, SnapshotValid bool
	CommandIndex, SnapshotIndex int
	Snapshot                    []byte
}

func TestServiceSnapshotsAndChecksOrder(t *testing.T) {
	entry := func(index int) serviceMessage {
		return serviceMessage{CommandValid: true, CommandIndex: index}
	}
	snapshot := serviceMessage{SnapshotValid: true, SnapshotIndex: 6, Snapshot: []byte("6")}
	oldData := serviceMessage{SnapshotValid: true, SnapshotIndex: 6, Snapshot: []byte("4")}
	isGenerated, snapshotInterval = true, 2
	defer func() { isGenerated, snapshotInterval, serviceFailure = false, 0, "" }()
	for _, test := range []struct {
		messages      []serviceMessage
		isConditional bool
		snapshots     []int
		failure       string
	}{
		{[]serviceMessage{entry(3), entry(4), snapshot, entry(7), entry(8)}, false, []int{4, 8}, ""},
		{[]serviceMessage{snapshot, entry(4), entry(7)}, true, nil, ""},
		{[]serviceMessage{snapshot, entry(4)}, false, nil,
			"server 0 apply out of order, expected index 7, got 4"},
		{[]serviceMessage{oldData}, false, nil, "server 0 snapshot doesn't match SnapshotIndex 6"},
	} {
		raft := &snapshotRecorder{}
		s := &Server{api: raft}
		serviceFailure = ""
		for _, message := range test.messages {
			s.applyToService(reflect.ValueOf(message), test.isConditional)
		}
		if !slices.Equal(raft.indexes, test.snapshots) || serviceFailure != test.failure {
			t.Errorf("%+v: got snapshots %v and failure %q", test, raft.indexes, serviceFailure)
		}
	}
}

func TestOnlyChosenKindIsDropped(t *testing.T) {
	replicas[2] = &replica{peer: &Peer{traced: PeerState{Commit: 7}}}
	defer func() { droppedKind = 0; delete(replicas, 2) }()
	messages := []Message{{Kind: heartbeatKind, To: 2, Commit: 7},
		{Kind: appendKind, To: 2, Commit: 8}, {Kind: voteKind, To: 2, Commit: 8}}
	for kind, want := range map[int][]bool{
		0: {false, false, false}, heartbeatKind: {true, false, false},
		commitKind: {false, true, false},
	} {
		droppedKind = kind
		for i, m := range messages {
			if m.isKindDropped() != want[i] {
				t.Errorf("kind %d: dropping %+v should be %t", kind, m, want[i])
			}
		}
	}
}
