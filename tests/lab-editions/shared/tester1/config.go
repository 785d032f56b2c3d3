// Package tester runs groups of servers on a simulated network.
package tester

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lab/labrpc"
)

// Tgid is the ID of a group.
type Tgid int

// GRP0 is the group that MakeConfig starts.
const GRP0 Tgid = 0

// NoSnapshots is the maximum size of Raft's state that disables snapshots.
const NoSnapshots = -1

// A Config is the cluster of one test.
type Config struct {
	*testing.T
	net    *labrpc.Network
	ends   atomic.Int64
	groups map[Tgid]*Group
}

func newConfig(t *testing.T) *Config {
	cfg := &Config{T: t, net: labrpc.MakeNetwork(), groups: map[Tgid]*Group{}}
	t.Cleanup(func() {
		for gid := range Tgid(len(cfg.groups)) {
			cfg.Group(gid).Shutdown()
		}
	})
	return cfg
}

// ServerName returns the name of a server on the network.
func ServerName(gid Tgid, i int) string { return fmt.Sprintf("server-%d-%d", gid, i) }

// Group returns the latest group with this ID.
func (cfg *Config) Group(gid Tgid) *Group { return cfg.groups[gid] }

// makeEnd returns the name of a new endpoint that leads to a server.
func (cfg *Config) makeEnd(server string) string {
	name := fmt.Sprintf("end%04d", cfg.ends.Add(1))
	cfg.net.MakeEnd(name)
	cfg.net.Connect(name, server)
	return name
}

// Eventually fails the test unless isDone returns true within ten seconds.
func (cfg *Config) Eventually(goal string, isDone func() bool) {
	for start := time.Now(); !isDone(); time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > 10*time.Second {
			cfg.Fatalf("failed to %s", goal)
		}
	}
}

// A Clnt is a client's connection to all servers.
type Clnt struct {
	cfg  *Config
	mu   sync.Mutex
	ends map[string]string // by server
}

// MakeClient connects a new client.
func (cfg *Config) MakeClient() *Clnt { return &Clnt{cfg: cfg, ends: map[string]string{}} }

// Call sends a request to the server with this name.
func (c *Clnt) Call(server, method string, args, reply any) bool {
	c.mu.Lock()
	if c.ends[server] == "" {
		c.ends[server] = c.cfg.makeEnd(server)
		c.cfg.net.Enable(c.ends[server], true)
	}
	end := c.cfg.net.LookupEnd(c.ends[server])
	c.mu.Unlock()
	return end.Call(method, args, reply)
}
