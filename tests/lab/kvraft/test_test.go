package kvraft

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

const workloadDuration = 3 * time.Second

// run starts clients that append to and read one key, and calls injectFaults meanwhile. It then
// checks that the value contains each client's last append.
func (cfg *config) run(clients int, injectFaults func()) {
	defer cfg.cleanup()
	counts := make([]int, clients)
	end := time.Now().Add(workloadDuration)
	var all sync.WaitGroup
	for i := range counts {
		all.Add(1)
		go func(i int, ck *Clerk) {
			defer all.Done()
			for time.Now().Before(end) {
				ck.Append("x", fmt.Sprintf("(%d %d)", i, counts[i]))
				counts[i]++
				ck.Get("x")
			}
		}(i, cfg.makeClient())
	}
	injectFaults()
	all.Wait()
	value := cfg.makeClient().Get("x")
	for i, count := range counts {
		if last := fmt.Sprintf("(%d %d)", i, count-1); !strings.Contains(value, last) {
			cfg.t.Fatalf("%s is missing from %s", last, value)
		}
	}
}

func noFaults() {}

// restart crashes and immediately restarts each server in turn.
func (cfg *config) restart() {
	for i := range 6 {
		time.Sleep(workloadDuration / 7)
		cfg.crash(i % 3)
		cfg.start(i % 3)
	}
}

// partition isolates each server in turn.
func (cfg *config) partition() {
	for i := range 6 {
		part := []int{0, 0, 0}
		part[i%3] = 1
		cfg.split(part...)
		time.Sleep(workloadDuration / 6)
	}
	cfg.split(0, 0, 0)
}

func TestBasic3A(t *testing.T)      { makeConfig(t, 3, true, 0).run(1, noFaults) }
func TestUnreliable3A(t *testing.T) { makeConfig(t, 3, false, 0).run(3, noFaults) }

func TestPartitions3A(t *testing.T) {
	cfg := makeConfig(t, 3, true, 0)
	cfg.run(3, cfg.partition)
}

func TestPersist3A(t *testing.T) {
	cfg := makeConfig(t, 3, false, 0)
	cfg.run(3, cfg.restart)
}

func TestSnapshot3B(t *testing.T) {
	cfg := makeConfig(t, 3, false, 1000)
	cfg.run(3, cfg.restart)
}
