package raftkit

import (
	"strings"
	"testing"
)

func TestPeerIDOnTwoStoresIsTraced(t *testing.T) {
	for _, store := range []uint64{13, 13, 14} {
		hostLines = nil
		PeerMade(90, store, 901, 0, nil)
		isTold := strings.Contains(hostLines[0], `"shared":901`)
		if isTold != (store == 14) || numberOf(901) != int(store) {
			t.Errorf("store %d: %v", store, hostLines)
		}
	}
}

func TestSplitWithDuplicateIDsIsStillChecked(t *testing.T) {
	hostLines = nil
	PeerMade(91, 13, 911, 2, nil)
	PeerMade(91, 14, 911, 2, nil)
	if told := strings.Join(hostLines, ""); strings.Contains(told, "shared") {
		t.Error(told)
	}
}
