package raft

import "lab/labrpc"

// An Rfproxy stands for a Raft in another process.
type Rfproxy struct{ server labrpc.Handler }

// Start has the same name and signature as Raft's, as in the course's tester.
func (p *Rfproxy) Start(command interface{}) (index, term int, isLeader bool) {
	p.server.Call("rfsrv.StartRPC", command, &isLeader)
	return 0, 0, isLeader
}
