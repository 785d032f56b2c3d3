package kvraft

import (
	"math/rand"

	"lab/labrpc"
)

// A Clerk is a client. It tries each server in turn until one succeeds.
type Clerk struct {
	servers []*labrpc.ClientEnd
	leader  int
	id      int64
	request int
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	return &Clerk{servers: servers, id: rand.Int63()}
}

func (ck *Clerk) Get(key string) string    { return ck.send("Get", key, "") }
func (ck *Clerk) Put(key, value string)    { ck.send("Put", key, value) }
func (ck *Clerk) Append(key, value string) { ck.send("Append", key, value) }

func (ck *Clerk) send(call, key, value string) string {
	ck.request++
	args := Args{call, key, value, ck.id, ck.request}
	for {
		reply := Reply{}
		if ck.servers[ck.leader].Call("KVServer.Execute", &args, &reply) && reply.IsDone {
			return reply.Value
		}
		ck.leader = (ck.leader + 1) % len(ck.servers)
	}
}
