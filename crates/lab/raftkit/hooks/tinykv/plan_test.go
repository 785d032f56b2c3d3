package tinykv

import "testing"

func TestOnlyChosenKindIsDropped(t *testing.T) {
	replicas[2] = &replica{peer: &Peer{traced: PeerState{Commit: 7}}}
	defer func() { droppedKind = 0; delete(replicas, 2) }()
	messages := []Message{{Kind: heartbeatKind, To: 2, Commit: 7},
		{Kind: appendKind, To: 2, Commit: 8}, {Kind: voteKind, To: 2, Commit: 8}}
	for kind, want := range map[int][]bool{
		0: {false, false, false}, heartbeatKind: {true, false, false},
		commitKind: {false, true, false},
	} {
		droppedKind = kind
		for i, m := range messages {
			if m.isKindDropped() != want[i] {
				t.Errorf("kind %d: dropping %+v should be %t", kind, m, want[i])
			}
		}
	}
}
