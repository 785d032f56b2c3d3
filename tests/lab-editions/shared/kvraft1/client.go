package kvraft

import (
	kvsrv "lab/kvsrv1"
	"lab/kvsrv1/rpc"
	tester "lab/tester1"
)

// A Clerk is a client of the service.
type Clerk struct {
	clnt    *tester.Clnt
	servers []string
}

// Get returns the value and the version of a key.
func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	reply := kvsrv.Execute(ck.clnt, ck.servers, rpc.Args{Key: key})
	return reply.Value, reply.Version, reply.Err
}

// Put writes a key if it has this version.
func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	args := rpc.Args{IsPut: true, Key: key, Value: value, Version: version}
	return kvsrv.Execute(ck.clnt, ck.servers, args).Err
}
