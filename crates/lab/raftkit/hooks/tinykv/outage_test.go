package tinykv

import (
	"strings"
	"testing"
	"time"

	"raftkit/internal/host"
)

type protocolError struct {
	Message                  string
	NotLeader, EpochNotMatch *struct{}
}

func TestOutageReportsCostliestFailure(t *testing.T) {
	host.Lines = nil
	for range 5 {
		StoreReplied(1, 6, true, &protocolError{NotLeader: &struct{}{}})
	}
	if len(host.Lines) > 0 {
		t.Errorf("a short outage should not be traced: %v", host.Lines)
	}
	earlier := time.Now().Add(-outageThreshold)
	outages[6].since, outages[6].last = earlier, earlier
	StoreReplied(2, 6, true, &protocolError{Message: "stale", EpochNotMatch: &struct{}{}})
	StoreReplied(2, 6, true, (*protocolError)(nil))
	traced := strings.Join(host.Lines, "")
	parts := []string{`"unserved":2`, `"times":1,"error":"EpochNotMatch"`, `"served":2`}
	for _, part := range parts {
		if !strings.Contains(traced, part) {
			t.Errorf("missing %s in %s", part, traced)
		}
	}
}
