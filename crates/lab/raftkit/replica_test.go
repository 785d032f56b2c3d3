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
