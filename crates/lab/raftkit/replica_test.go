package raftkit

import (
	"strings"
	"testing"
)

func TestPeerIDOnTwoStoresIsTracedAsShared(t *testing.T) {
	for _, store := range []uint64{13, 13, 14} {
		hostLines = nil
		PeerCreated(90, store, 901, 0, nil)
		isTraced := strings.Contains(hostLines[0], `"shared":901`)
		if isTraced != (store == 14) || replicaNumber(901) != int(store) {
			t.Errorf("store %d: %v", store, hostLines)
		}
	}
}

func TestSplitPeerIDsAreNotTracedAsShared(t *testing.T) {
	hostLines = nil
	PeerCreated(91, 13, 911, 2, nil)
	PeerCreated(91, 14, 911, 2, nil)
	if traced := strings.Join(hostLines, ""); strings.Contains(traced, "shared") {
		t.Error(traced)
	}
}

func TestAdvanceBeyondReadyIsTraced(t *testing.T) {
	for name, c := range map[string]struct {
		applied                uint64
		hadSnapshot, isSkipped bool
	}{"ready": {7, false, false}, "beyond": {8, false, true}, "snapshot": {8, true, false}} {
		applied := uint64(5)
		p := &Peer{replica: &replica{}, awaitsSnapshot: c.hadSnapshot,
			Commit: func() uint64 { return 7 }, Applied: func() uint64 { return applied }}
		p.OnReady()
		advanced := p.OnAdvance()
		applied = c.applied
		hostLines = nil
		advanced()
		if output := strings.Join(hostLines, ""); strings.Contains(output, `"index":8`) != c.isSkipped {
			t.Errorf("%s: %q", name, output)
		}
	}
}
