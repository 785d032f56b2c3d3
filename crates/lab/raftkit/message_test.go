package raftkit

import "testing"

func TestHeartbeatFloodIsTracedAndThrottled(t *testing.T) {
	hostLines, replicas[900] = nil, &replica{}
	defer delete(replicas, 900)
	bursts := 0
	for range burstSize + 3 {
		bursts += boolToInt(recordSend(Message{Kind: heartbeatKind, From: 900}, nil).endsBurst)
	}
	if bursts != 1 || len(hostLines) != 2 {
		t.Errorf("%d bursts, %d lines", bursts, len(hostLines))
	}
}
