package mit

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
	snapshotInterval = 2
	defer func() { snapshotInterval, serviceFailure = 0, "" }()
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
