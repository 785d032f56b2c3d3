//go:build ignore

package PACKAGE

import (
	"IMPORTS"
	"raftkit"
	"raftkit/hooks/mit"
	"testing"
)

// TestFaultPlan lets a fault plan control the servers.
func TestFaultPlan(t *testing.T) {
	mit.StartGeneratedRun()
	raftkit.AwaitVerdict(t)
}

func init() {
	mit.CurrentLab = mit.Lab{
		MakeNetwork: func() any { return labrpc.MakeNetwork() },
		StartServer: raftkitStartServer,
	}
}

func raftkitStartServer(in any, me int, names, servers []any, disk any) any {
	network := in.(*labrpc.Network)
	ends := make([]*labrpc.ClientEnd, len(names))
	for to, name := range names {
		ends[to] = network.MakeEnd(name)
		network.Connect(name, servers[to])
	}
	saved, ok := disk.(PERSISTER)
	if !ok {
		saved = NEW
	}
	applied := make(CHANNEL)
	// Until 2020, the tester reads the channel while Make runs, so Make may send to it.
	var raft any
	isMade := make(chan struct{})
	go func() {
		for message := range applied {
			if mit.IsSnapshotMsg(message) {
				<-isMade // the service may have to call CondInstallSnapshot
			}
			mit.HandleApplyMsg(raft, applied, message)
		}
	}()
	raft = Make(ends, me, saved, applied)
	close(isMade)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(raft))
	network.AddServer(servers[me], server)
	return raft
}
