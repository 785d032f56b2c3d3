// Package kvsrv is a key/value server without replication.
package kvsrv

import (
	"sync"

	"lab/kvsrv1/rpc"
)

// A Store maps each key to the reply to a get.
type Store map[string]rpc.Reply

// Apply executes a request.
func (s Store) Apply(args rpc.Args) rpc.Reply {
	current, exists := s[args.Key]
	switch {
	case args.IsPut && args.Version == current.Version:
		s[args.Key] = rpc.Reply{Value: args.Value, Version: args.Version + 1, Err: rpc.OK}
		return rpc.Reply{Err: rpc.OK}
	case !exists:
		return rpc.Reply{Err: rpc.ErrNoKey}
	case args.IsPut:
		return rpc.Reply{Err: rpc.ErrVersion}
	}
	return current
}

// A KVServer serves one Store.
type KVServer struct {
	mu    sync.Mutex
	store Store
}

// MakeKVServer returns a server without keys.
func MakeKVServer() *KVServer { return &KVServer{store: Store{}} }

// Execute handles a client's request.
func (kv *KVServer) Execute(args *rpc.Args, reply *rpc.Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	*reply = kv.store.Apply(*args)
}
