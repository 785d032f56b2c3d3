package mit

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"

	"raftkit/hooks/clients"
	"raftkit/internal/inspect"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// The sharding tests run several Raft groups: the replica groups and, until 2024, the controller.
// Since then, the controller is a client that keeps its state in the unreplicated server of group
// 0. The kit relies only on what the course defines: the tester's server names, the configuration
// type, Query, ChangeConfigTo and key2shard.

const (
	// shardRequestMicros is the cost of a request to the controller or between groups. These bypass
	// the clients' queue, because the tests allow only a second for a migration.
	shardRequestMicros = 1_000
	// shardSaveSpeedup is the factor by which persisting is faster. Twelve servers share one virtual
	// clock, and the controller's log grows with every poll.
	shardSaveSpeedup = 4
	// firstController is the first controller's number in the trace. It exceeds all group IDs.
	firstController = 1_000_000
)

var (
	isSharded bool
	// groups maps the name of each group's first server to the group's number in the trace.
	groups = map[any]int{}
	// configs holds the last traced assignment of shards for each configuration number.
	configs = map[int][]int{}
	// controllers counts the groups that are not replica groups. TestRejection, added in 2024, starts
	// a second controller with its own configurations.
	controllers int
	// shardNetwork is the network of the test's cluster, or nil before it has an endpoint.
	shardNetwork any

	replicaName = regexp.MustCompile("^server-([0-9]+)-[0-9]+$")
)

// InitShards is called at the start of a program that runs the shardkv tests.
func InitShards(key2shard func(string) int) {
	isSharded = true
	clients.KeyToShard = key2shard
}

// skipIfSecondCluster ends the test as skipped if it uses a second network. The groups,
// configurations and keys of two clusters would be mistaken for each other.
func skipIfSecondCluster(network any) {
	if isSharded && shardNetwork != nil && network != shardNetwork {
		SkipTest("creates a second cluster, which the kit cannot check")
	}
	shardNetwork = network
}

// GroupCreated is called when the tester creates a group with empty disks. Its servers do not
// continue those of an earlier group with the same ID, so the trace announces the group again.
func GroupCreated(gid int) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if !isSharded {
		return
	}
	maps.DeleteFunc(groups, func(_ any, group int) bool { return group == gid })
	var others []*Server
	for _, s := range Running {
		if s.group == gid {
			s.kill()
		} else {
			others = append(others, s)
		}
	}
	Running = others
}

// gidOf returns the ID of the replica group that an endpoint leads to, or clients.UnknownGroup.
func gidOf(l *link) int {
	if match := replicaName.FindStringSubmatch(fmt.Sprint(l.server)); match != nil {
		if gid, err := strconv.Atoi(match[1]); err == nil && gid > 0 {
			return gid
		}
	}
	return clients.UnknownGroup
}

// groupOf returns the number of the Raft group with these endpoints, or 0 if the lab has only one
// group. A replica group's number is its ID. Controllers are numbered from firstController.
func groupOf(ends reflect.Value) int {
	if !isSharded || ends.Len() == 0 || links[ends.Index(0).Interface()] == nil {
		return 0
	}
	first := links[ends.Index(0).Interface()]
	if groups[first.server] == 0 {
		group := gidOf(first)
		if group == clients.UnknownGroup {
			group = firstController + controllers
			controllers++
		}
		groups[first.server] = group
		trace.NewLine().AddInt("group", group).AddBool("sharded", true).Write()
	}
	return groups[first.server]
}

// recordContact records the group that an RPC goes to in each pending client request whose key the
// RPC contains, and reports whether there is such a request. Matching by key may include another
// client's RPC, but unlike matching by goroutine, it cannot miss one of the client's own.
func recordContact(end, args any) (isClient bool) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if links[end] == nil {
		return false
	}
	gid := gidOf(links[end])
	visitFields(reflect.ValueOf(args), maxTraceDepth, func(field reflect.Value) {
		for id, q := range clients.PendingRequests {
			if field.Kind() != reflect.String || field.String() != q.Key {
				continue
			}
			if q.Group == 0 {
				q.Group = gid
			} else if q.Group != gid {
				q.Group = clients.UnknownGroup
			}
			clients.PendingRequests[id] = q
			isClient = true
		}
	})
	return isClient
}

// recordConfigNumbers updates clients.NewestConfig from a reply, because a server can bypass Query. The
// shards in a reply are ignored, because they are meaningless if the request was rejected.
func recordConfigNumbers(reply any) {
	visitFields(reflect.ValueOf(reply), maxTraceDepth, func(field reflect.Value) {
		number, _ := readConfig(field)
		clients.NewestConfig = max(clients.NewestConfig, number)
	})
}

// ConfigProposed is called before ChangeConfigTo. A group may serve its new shards before Query
// returns that configuration.
func ConfigProposed(config any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	number, _ := readConfig(reflect.Indirect(reflect.ValueOf(config)))
	clients.NewestConfig = max(clients.NewestConfig, number)
}

// ConfigReturned is called after the controller's Query. It traces each configuration once,
// and again if a later query returns different shards under the same number.
func ConfigReturned(config any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	number, owners := readConfig(reflect.Indirect(reflect.ValueOf(config)))
	if number > 0 && controllers <= 1 && !slices.Equal(configs[number], owners) {
		configs[number] = owners
		clients.NewestConfig = max(clients.NewestConfig, number)
		trace.NewLine().AddInt("config", number).AddInts("owners", owners).Write()
	}
}

// configTypes lists the course's names for the type of a configuration.
var configTypes = []string{"Config", "ShardConfig"}

// readConfig returns a configuration's number and the owner of each shard, or 0 for any other value.
func readConfig(v reflect.Value) (number int, owners []int) {
	if v.Kind() != reflect.Struct || !slices.Contains(configTypes, v.Type().Name()) {
		return 0, nil
	}
	num, shards := v.FieldByName("Num"), v.FieldByName("Shards")
	isList := shards.Kind() == reflect.Array || shards.Kind() == reflect.Slice
	if !num.CanInt() || !isList || !inspect.IsInteger(shards.Type().Elem().Kind()) {
		return 0, nil
	}
	for i := range shards.Len() {
		owners = append(owners, inspect.ReflectValueToInt(shards.Index(i)))
	}
	return int(num.Int()), owners
}

// visitFields calls visit for v and the values in it, down to depth levels. It skips maps and lists
// of plain values, which hold the data of a migrating shard.
func visitFields(v reflect.Value, depth int, visit func(reflect.Value)) {
	v = inspect.DerefValue(v)
	visit(v)
	switch {
	case depth == 0:
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			visitFields(v.Field(i), depth-1, visit)
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		for i := range v.Len() {
			visitFields(v.Index(i), depth-1, visit)
		}
	}
}
