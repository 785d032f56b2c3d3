package kvsrv

import (
	"time"

	"lab/kvsrv1/rpc"
	tester "lab/tester1"
)

// Send tries the servers in turn until one of them answers as the leader.
func Send(clnt *tester.Clnt, servers []string, method string, args any) rpc.Reply {
	for attempt := 0; ; attempt++ {
		var reply rpc.Reply
		ok := clnt.Call(servers[attempt%len(servers)], method, args, &reply)
		if ok && reply.Err != rpc.ErrWrongLeader {
			return reply
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Execute sends a get or a put. An earlier attempt of a rejected put may have succeeded.
func Execute(clnt *tester.Clnt, servers []string, args rpc.Args) rpc.Reply {
	reply := Send(clnt, servers, "KVServer.Execute", &args)
	if reply.Err == rpc.ErrVersion {
		reply.Err = rpc.ErrMaybe
	}
	return reply
}
