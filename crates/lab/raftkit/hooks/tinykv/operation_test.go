package tinykv

import "testing"

func TestReadOutsideItsRegionIsNotAnEmptyRead(t *testing.T) {
	for end, want := range map[string]string{"": Done, "d": Done, "c": Malformed, "b": Malformed} {
		reply := StoreReply{Outcome: Done, End: []byte(end)}.checkRange([]byte("c"))
		if reply.Outcome != want {
			t.Errorf("region ending at %q: got %s, want %s", end, reply.Outcome, want)
		}
	}
}
