package clients

import (
	"reflect"
	"slices"

	"raftkit/internal/trace"
)

// UnknownGroup stands for several groups, or for a server that is not in a replica group.
const UnknownGroup = -1

// KeyToShard is the student's key2shard, or nil if it was not found.
var KeyToShard func(string) int

// NewestConfig is the highest configuration number that has left the controller.
var NewestConfig int

// shardOf returns the shard of a key, or -1 if it is unknown. It runs the student's code, so the
// caller must not hold sched.KitLock.
func shardOf(key string) int {
	if KeyToShard == nil {
		return -1
	}
	return KeyToShard(key)
}

// executedOutcomes lists the errors that only the owner of a shard can return. A put that ends with
// ErrMaybe may have been rejected by a group that had given up the shard.
var executedOutcomes = []string{"OK", "ErrNoKey", "ErrVersion"}

// wasExecuted reports whether the results of a request show that a server has executed it. Since
// 2025, the last result is an Err.
func wasExecuted(results []any) bool {
	for _, result := range results {
		if v := reflect.ValueOf(result); v.Kind() == reflect.String && v.Type().Name() == "Err" {
			return slices.Contains(executedOutcomes, v.String())
		}
	}
	return true
}

// traceServingGroup traces the group that served a finished request, if the request went to only
// one group. Otherwise a group that does not own the shard may have answered it as a duplicate.
func (q PendingRequest) traceServingGroup(id int, results []any) {
	if q.Group > 0 && q.shard >= 0 && wasExecuted(results) {
		l := trace.NewLine().AddInt("shard", q.shard).AddInt("gid", q.Group).AddInt("request", id)
		l.AddInt("newest", NewestConfig).Write()
	}
}
