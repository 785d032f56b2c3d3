package kvraft

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"lab/labrpc"
	raft "lab/mutex"
)

// A config is a test cluster: the servers, their persisters and the network.
type config struct {
	t            *testing.T
	net          *labrpc.Network
	maxRaftState int

	mu      sync.Mutex
	servers []*KVServer // nil after a crash
	disks   []*raft.Persister
	ends    [][]string // endpoint names, by sender and receiver
	part    []int      // the partition of each server
	clients int
}

func makeConfig(t *testing.T, servers int, isReliable bool, maxRaftState int) *config {
	cfg := &config{t: t, net: labrpc.MakeNetwork(), maxRaftState: maxRaftState,
		part: make([]int, servers), servers: make([]*KVServer, servers),
		disks: make([]*raft.Persister, servers), ends: make([][]string, servers)}
	cfg.net.Reliable(isReliable)
	for i := range cfg.disks {
		cfg.disks[i] = raft.MakePersister()
	}
	for i := range cfg.disks {
		cfg.start(i)
	}
	return cfg
}

func (cfg *config) cleanup() {
	for i := range cfg.servers {
		cfg.crash(i)
	}
}

// start starts or restarts a server.
func (cfg *config) start(i int) {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	ends := make([]*labrpc.ClientEnd, len(cfg.servers))
	cfg.ends[i] = make([]string, len(ends))
	for to := range ends {
		cfg.ends[i][to] = fmt.Sprintf("%d to %d since %v", i, to, time.Now().UnixNano())
		ends[to] = cfg.net.MakeEnd(cfg.ends[i][to])
		cfg.net.Connect(cfg.ends[i][to], to)
	}
	cfg.disks[i] = cfg.disks[i].Copy()
	cfg.servers[i] = StartKVServer(ends, i, cfg.disks[i], cfg.maxRaftState)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(cfg.servers[i]))
	server.AddService(labrpc.MakeService(cfg.servers[i].rf))
	cfg.net.AddServer(i, server)
	cfg.connect()
}

// crash stops a server and keeps its persisted state.
func (cfg *config) crash(i int) {
	cfg.mu.Lock()
	server := cfg.servers[i]
	cfg.servers[i] = nil
	cfg.disks[i] = cfg.disks[i].Copy()
	cfg.mu.Unlock()
	cfg.net.DeleteServer(i)
	if server != nil {
		server.Kill()
	}
}

// split separates the servers in part from the others. Clients can still reach every server.
func (cfg *config) split(part ...int) {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	cfg.part = part
	cfg.connect()
}

func (cfg *config) connect() {
	for from := range cfg.ends {
		for to, end := range cfg.ends[from] {
			cfg.net.Enable(end, cfg.part[from] == cfg.part[to])
		}
	}
}

func (cfg *config) makeClient() *Clerk {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	cfg.clients++
	ends := make([]*labrpc.ClientEnd, len(cfg.servers))
	for to := range ends {
		name := fmt.Sprintf("client %d to %d", cfg.clients, to)
		ends[to] = cfg.net.MakeEnd(name)
		cfg.net.Connect(name, to)
		cfg.net.Enable(name, true)
	}
	return MakeClerk(ends)
}
