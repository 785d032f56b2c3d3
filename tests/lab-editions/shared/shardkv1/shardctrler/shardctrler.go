// Package shardctrler moves shards, and stores the configuration in a kvsrv.
package shardctrler

import (
	"encoding/json"

	kvsrv "lab/kvsrv1"
	"lab/kvsrv1/rpc"
	"lab/shardkv1/shardcfg"
	"lab/shardkv1/shardgrp"
	tester "lab/tester1"
)

const configKey = "config"

// A ShardCtrler is a client of the kvsrv and of all groups.
type ShardCtrler struct{ Clnt *tester.Clnt }

func (sck *ShardCtrler) execute(args rpc.Args) rpc.Reply {
	return kvsrv.Execute(sck.Clnt, []string{tester.ServerName(tester.GRP0, 0)}, args)
}

// InitController is left as in the skeleton: this solution stops after part A.
func (sck *ShardCtrler) InitController() {}

// InitConfig publishes a configuration.
func (sck *ShardCtrler) InitConfig(config *shardcfg.ShardConfig) {
	text, err := json.Marshal(config)
	if err != nil {
		panic(err)
	}
	version := rpc.Tversion(config.Num - 1)
	sck.execute(rpc.Args{IsPut: true, Key: configKey, Value: string(text), Version: version})
}

// Query returns the current configuration.
func (sck *ShardCtrler) Query() *shardcfg.ShardConfig {
	config := &shardcfg.ShardConfig{}
	if err := json.Unmarshal([]byte(sck.execute(rpc.Args{Key: configKey}).Value), config); err != nil {
		panic(err)
	}
	return config
}

// ChangeConfigTo moves the shards that have a new owner, and then publishes the configuration.
func (sck *ShardCtrler) ChangeConfigTo(next *shardcfg.ShardConfig) {
	current := sck.Query()
	for shard, from := range current.Shards {
		if to := next.Shards[shard]; to != from {
			move := shardgrp.Move{Shard: shardcfg.Tshid(shard), Num: next.Num}
			move.Data = kvsrv.Send(sck.Clnt, current.Groups[from], "KVServer.Move", &move).Value
			kvsrv.Send(sck.Clnt, next.Groups[to], "KVServer.Move", &move)
		}
	}
	sck.InitConfig(next)
}
