package tinykv

import (
	"testing"

	"raftkit/internal/host"
)

func TestHeartbeatFloodIsTracedAndThrottled(t *testing.T) {
	host.Lines, replicas[900] = nil, &replica{}
	defer delete(replicas, 900)
	bursts := 0
	for range burstSize + 3 {
		if recordSend(Message{Kind: heartbeatKind, From: 900}, nil).endsBurst {
			bursts++
		}
	}
	if bursts != 1 || len(host.Lines) != 2 {
		t.Errorf("%d bursts, %d lines", bursts, len(host.Lines))
	}
}
