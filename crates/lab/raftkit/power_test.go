package raftkit

import "testing"

func TestPowerFailureWaitsForSnapshot(t *testing.T) {
	disk := new(int)
	DisksOf(5, disk, new(string))
	PeerMade(50, 5, 51, 1, regionOf(50, "", "", 1))
	peer := &Peer{awaitsSnapshot: true}
	replicas[51].peer = peer
	writesLeft[5] = 1
	defer PowerReturns(5)
	writes := func() (count int) {
		ended := make(chan bool)
		go func() {
			defer close(ended)
			for count < 3 {
				NeedsPower(disk)
				count++
			}
		}()
		<-ended
		return count
	}
	if count := writes(); count != 3 {
		t.Errorf("%d writes of a snapshot", count)
	}
	peer.awaitsSnapshot = false
	if count := writes(); count != 1 || hasPower(51) {
		t.Errorf("%d writes, and the store has power: %t", count, hasPower(51))
	}
}
