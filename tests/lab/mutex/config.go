package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"sync"
	"testing"
	"time"

	"lab/labrpc"
)

// ApplyMsg is a message from a server to its service: a committed command, or a snapshot.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// snapshotInterval is the number of commands between snapshots, if they are enabled.
const snapshotInterval = 10

// A config is a test cluster: the servers, their persisters and the network.
type config struct {
	t            *testing.T
	net          *labrpc.Network
	hasSnapshots bool

	mu         sync.Mutex
	replicas   []*replica
	commands   map[int]interface{} // the command applied at each index, by any server
	firstError string              // the first apply error, or empty
}

// A replica holds a server and its service's state. The struct is reused when the server restarts.
type replica struct {
	raft        *Raft // nil after a crash
	disk        *Persister
	ends        []string // endpoint names, one per server
	isConnected bool
	applied     []interface{} // by log index; element 0 is unused
}

func makeConfig(t *testing.T, servers int, isReliable, hasSnapshots bool) *config {
	cfg := &config{t: t, net: labrpc.MakeNetwork(), hasSnapshots: hasSnapshots,
		replicas: make([]*replica, servers), commands: map[int]interface{}{}}
	cfg.net.Reliable(isReliable)
	for i := range cfg.replicas {
		cfg.replicas[i] = &replica{disk: MakePersister()}
	}
	for i := range cfg.replicas {
		cfg.start(i)
		cfg.connect(i)
	}
	return cfg
}

// cleanup stops all servers and reports any apply error.
func (cfg *config) cleanup() {
	for i := range cfg.replicas {
		cfg.crash(i)
	}
	cfg.check()
}

// check fails the test if a service has reported an apply error.
func (cfg *config) check() {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	if cfg.firstError != "" {
		cfg.t.Fatal(cfg.firstError)
	}
}

// start starts or restarts a server.
func (cfg *config) start(i int) {
	cfg.crash(i)
	r := cfg.replicas[i]
	ends := make([]*labrpc.ClientEnd, len(cfg.replicas))
	r.ends = make([]string, len(ends))
	for to := range ends {
		r.ends[to] = fmt.Sprintf("%d to %d since %v", i, to, time.Now().UnixNano())
		ends[to] = cfg.net.MakeEnd(r.ends[to])
		cfg.net.Connect(r.ends[to], to)
	}
	applied := []interface{}{nil}
	if data := r.disk.ReadSnapshot(); len(data) > 0 {
		applied = decodeCommands(data)
	}
	applyCh := make(chan ApplyMsg)
	raft := Make(ends, i, r.disk, applyCh)
	cfg.mu.Lock()
	r.raft, r.applied = raft, applied
	cfg.mu.Unlock()
	go cfg.serve(i, raft, applyCh)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(raft))
	cfg.net.AddServer(i, server)
}

// crash stops a server and keeps its persisted state.
func (cfg *config) crash(i int) {
	cfg.disconnect(i)
	cfg.net.DeleteServer(i)
	cfg.mu.Lock()
	r := cfg.replicas[i]
	r.disk = r.disk.Copy()
	raft := r.raft
	r.raft = nil
	cfg.mu.Unlock()
	if raft != nil {
		raft.Kill()
	}
}

func (cfg *config) connect(i int)    { cfg.setConnected(i, true) }
func (cfg *config) disconnect(i int) { cfg.setConnected(i, false) }

func (cfg *config) setConnected(i int, yes bool) {
	r := cfg.replicas[i]
	r.isConnected = yes
	for to, other := range cfg.replicas {
		if len(r.ends) > 0 {
			cfg.net.Enable(r.ends[to], yes && other.isConnected)
		}
		if len(other.ends) > 0 {
			cfg.net.Enable(other.ends[i], yes && other.isConnected)
		}
	}
}

// serve runs a server's service, which applies commands and takes snapshots.
func (cfg *config) serve(i int, raft *Raft, applyCh chan ApplyMsg) {
	for message := range applyCh {
		if snapshot := cfg.apply(i, raft, message); snapshot != nil {
			raft.Snapshot(message.CommandIndex, snapshot)
		}
	}
}

// apply validates an ApplyMsg from server i and records it. It returns a snapshot if one is due.
func (cfg *config) apply(i int, raft *Raft, message ApplyMsg) (snapshot []byte) {
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	r := cfg.replicas[i]
	if r.raft != raft || cfg.firstError != "" {
		return nil
	}
	if message.SnapshotValid {
		r.applied = decodeCommands(message.Snapshot)
		return nil
	}
	index, command := message.CommandIndex, message.Command
	if index != len(r.applied) {
		cfg.firstError = fmt.Sprintf("server %d applies %d after %d", i, index, len(r.applied)-1)
		return nil
	}
	if other, isKnown := cfg.commands[index]; isKnown && other != command {
		cfg.firstError = fmt.Sprintf("server %d applies %v at index %d, but another server applied %v",
			i, command, index, other)
		return nil
	}
	cfg.commands[index] = command
	r.applied = append(r.applied, command)
	if cfg.hasSnapshots && index%snapshotInterval == 0 {
		return encodeCommands(r.applied)
	}
	return nil
}

func encodeCommands(commands []interface{}) []byte {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(commands[1:]); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func decodeCommands(data []byte) []interface{} {
	var commands []interface{}
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&commands); err != nil {
		panic(err)
	}
	return append([]interface{}{nil}, commands...)
}

// checkOneLeader waits for a leader and returns the newest. It fails on two leaders in one term.
func (cfg *config) checkOneLeader() int {
	for try := 0; try < 10; try++ {
		time.Sleep(500 * time.Millisecond)
		newest, leader := 0, -1
		leaders := map[int]int{}
		for i, r := range cfg.replicas {
			if r.raft == nil || !r.isConnected {
				continue
			}
			if term, isLeader := r.raft.GetState(); isLeader {
				if other, isTaken := leaders[term]; isTaken {
					cfg.t.Fatalf("servers %d and %d are both leaders in term %d", other, i, term)
				}
				leaders[term] = i
				if term > newest {
					newest, leader = term, i
				}
			}
		}
		if leader >= 0 {
			return leader
		}
	}
	cfg.t.Fatal("no leader elected within 5 s")
	return -1
}

func (cfg *config) checkNoLeader() {
	for i, r := range cfg.replicas {
		if r.raft == nil || !r.isConnected {
			continue
		}
		if term, isLeader := r.raft.GetState(); isLeader {
			cfg.t.Fatalf("server %d is leader in term %d without a majority", i, term)
		}
	}
}

// countApplied returns the number of servers that have applied index.
func (cfg *config) countApplied(index int) int {
	cfg.check()
	cfg.mu.Lock()
	defer cfg.mu.Unlock()
	count := 0
	for _, r := range cfg.replicas {
		if len(r.applied) > index {
			count++
		}
	}
	return count
}

// propose submits a command to a leader and returns its index, or -1 if there is no leader.
func (cfg *config) propose(command interface{}) int {
	for _, r := range cfg.replicas {
		if r.raft != nil && r.isConnected {
			if index, _, isLeader := r.raft.Start(command); isLeader {
				return index
			}
		}
	}
	return -1
}

// agree submits a command, waits until enough servers have applied it, and returns its index. It
// resubmits the command if the leader changes.
func (cfg *config) agree(command interface{}, servers int) int {
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); {
		index := cfg.propose(command)
		for wait := 0; index > 0 && wait < 100; wait++ {
			if cfg.countApplied(index) >= servers {
				cfg.mu.Lock()
				applied := cfg.commands[index]
				cfg.mu.Unlock()
				if applied == command {
					return index
				}
				break
			}
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(50 * time.Millisecond)
	}
	cfg.t.Fatalf("%d servers failed to agree on %v within 10 s", servers, command)
	return -1
}
