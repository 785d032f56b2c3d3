package tinykv

import (
	"strings"
	"testing"

	"raftkit/internal/host"
)

func TestSnapshotHasLatencyInGeneratedRun(t *testing.T) {
	PeerCreated(60, 1, 61, 2, encodeRegion(60, "", "", 1))
	RegisterPeer(60, 2, 62)
	host.Lines, activeStoreSession = nil, &storeSession{}
	defer func() { activeStoreSession = nil }()
	arrived := make(chan bool, 1)
	_ = Deliver(Message{Kind: snapshotKind, From: 61, To: 62, Term: 6}, nil, func() error {
		arrived <- true
		return nil
	})
	if len(arrived) > 0 || len(host.Lines) != 1 || !strings.Contains(host.Lines[0], "MsgSnapshot") {
		t.Errorf("%d messages arrived immediately; trace: %v", len(arrived), host.Lines)
	}
	<-arrived
}
