//go:build ignore

package test_raftstore

import (
	"fmt"
	"raftkit/hooks/tinykv"
	"testing"
	"time"

	"MODULE/kv/config"
)

// TestPowerFails is added by the kit. The course's tests only stop stores gracefully. Here, clients
// write while one store after another loses power between two arbitrary writes. Every acknowledged
// value must survive.
func TestPowerFails(t *testing.T) {
	settings := config.NewTestConfig()
	settings.RaftLogGcCountLimit = 50
	c := NewTestCluster(3, settings)
	c.Start() // no Shutdown: after a store panics, clients would still contact stopped stores
	key := func(client, nth int) []byte { return []byte(fmt.Sprintf("%d %06d", client, nth)) }
	acknowledged, isDone, ended := make([]int, 3), false, make(chan bool)
	for client := range acknowledged {
		client := client
		go func() {
			for nth := 1; !isDone; nth++ {
				c.MustPut(key(client, nth), []byte("value"))
				acknowledged[client] = nth
			}
			ended <- true
		}()
	}
	for cut := 0; cut < 10; cut++ {
		time.Sleep(time.Duration(700+tinykv.Random(600)) * time.Millisecond)
		store := uint64(1 + tinykv.Random(3))
		tinykv.CutPower(store)
		c.StopServer(store)
		time.Sleep(time.Duration(tinykv.Random(500)) * time.Millisecond)
		tinykv.RestorePower(store)
		c.StartServer(store)
		tinykv.MarkStoreUp(store)
	}
	isDone = true
	for range acknowledged {
		<-ended
	}
	for client, last := range acknowledged {
		for nth := 1; nth <= last; nth++ {
			if got := c.Get(key(client, nth)); string(got) != "value" {
				t.Fatalf("acknowledged write to %q was lost after a power failure",
					key(client, nth))
			}
		}
	}
}
