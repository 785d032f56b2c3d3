package rsm

import (
	"testing"

	tester "lab/tester1"
)

const servers = 3

func submit(cfg *tester.Config, number int) (highest int) {
	cfg.Eventually("submit a number", func() bool {
		for i := 0; i < servers && highest == 0; i++ {
			cfg.Group(tester.GRP0).Server(i).Call("rsmSrv.Submit", &number, &highest)
		}
		return highest > 0
	})
	return highest
}

func checkRestart(t *testing.T, maxRaftState int) {
	cfg := makeTest(t, servers, maxRaftState)
	for number := 1; number <= 10; number++ {
		submit(cfg, number)
	}
	cfg.Group(tester.GRP0).Shutdown()
	cfg.Group(tester.GRP0).StartServers()
	if highest := submit(cfg, 1); highest != 10 {
		t.Fatalf("the highest number is %d", highest)
	}
}

func TestRestart4A(t *testing.T) { checkRestart(t, tester.NoSnapshots) }

func TestSnapshot4C(t *testing.T) { checkRestart(t, 1) }
