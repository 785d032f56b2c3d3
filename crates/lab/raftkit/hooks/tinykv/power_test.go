package tinykv

import "testing"

func TestPowerFailureIsDeferredWhileApplyingSnapshot(t *testing.T) {
	disk := new(int)
	RegisterDatabases(5, disk, new(string))
	PeerCreated(50, 5, 51, 1, encodeRegion(50, "", "", 1))
	peer := &Peer{awaitsSnapshot: true}
	replicas[51].peer = peer
	writesLeft[5] = 1
	defer RestorePower(5)
	countWrites := func() (count int) {
		done := make(chan bool)
		go func() {
			defer close(done)
			for count < 3 {
				ExitIfPoweredOff(disk)
				count++
			}
		}()
		<-done
		return count
	}
	if count := countWrites(); count != 3 {
		t.Errorf("got %d writes while applying a snapshot, want 3", count)
	}
	peer.awaitsSnapshot = false
	if count := countWrites(); count != 1 || hasPower(51) {
		t.Errorf("got %d writes and hasPower = %t, want 1 and false", count, hasPower(51))
	}
}
