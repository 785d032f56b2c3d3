package tinykv

import (
	"strings"
	"testing"

	"raftkit/internal/host"
)

func TestPeerIDOnTwoStoresIsTracedAsShared(t *testing.T) {
	for _, store := range []uint64{13, 13, 14} {
		host.Lines = nil
		PeerCreated(90, store, 901, 0, nil)
		isTraced := strings.Contains(host.Lines[0], `"shared":901`)
		if isTraced != (store == 14) || replicaNumber(901) != int(store) {
			t.Errorf("store %d: %v", store, host.Lines)
		}
	}
}

func TestSplitPeerIDsAreNotTracedAsShared(t *testing.T) {
	host.Lines = nil
	PeerCreated(91, 13, 911, 2, nil)
	PeerCreated(91, 14, 911, 2, nil)
	if traced := strings.Join(host.Lines, ""); strings.Contains(traced, "shared") {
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
		host.Lines = nil
		advanced()
		if output := strings.Join(host.Lines, ""); strings.Contains(output, `"index":8`) != c.isSkipped {
			t.Errorf("%s: %q", name, output)
		}
	}
}
