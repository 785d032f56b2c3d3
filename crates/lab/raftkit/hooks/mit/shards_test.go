package mit

import (
	"reflect"
	"testing"

	"raftkit/hooks/clients"
)

func connectEndpoint(server string) *int {
	end := new(int)
	EndpointCreated(nil, end, "to "+server)
	EndpointConnected("to "+server, server)
	return end
}

func TestRequestIsAttributedOnlyToItsSoleGroup(t *testing.T) {
	type operation struct{ Key string }
	const id = -1
	defer delete(clients.PendingRequests, id)
	for _, test := range []struct {
		servers []string
		key     string
		want    int
	}{
		{[]string{"server-100-0", "server-100-2"}, "k", 100},
		{[]string{"server-100-0", "server-101-0", "server-100-0"}, "k", clients.UnknownGroup},
		{[]string{"renamed", "server-100-0"}, "k", clients.UnknownGroup},
		{[]string{"server-100-0"}, "other", 0},
	} {
		clients.PendingRequests[id] = clients.PendingRequest{Key: "k"}
		for _, server := range test.servers {
			recordContact(connectEndpoint(server), &struct{ Op any }{operation{test.key}})
		}
		if got := clients.PendingRequests[id].Group; got != test.want {
			t.Errorf("%v: got %d", test, got)
		}
	}
}

func TestSecondControllerStopsTracingOfConfigs(t *testing.T) {
	type Config struct {
		Num    int
		Shards [1]int
	}
	isSharded, shardNetwork = true, nil
	defer func() { isSharded = false }()
	for i, server := range []string{"ctlr-a", "ctlr-b"} {
		if group := groupOf(reflect.ValueOf([]*int{connectEndpoint(server)})); group != firstController+i {
			t.Errorf("controller %d has number %d", i+1, group)
		}
		ConfigReturned(Config{1, [1]int{100 + i}})
	}
	if !reflect.DeepEqual(configs[1], []int{100}) {
		t.Errorf("traced owners: %v", configs[1])
	}
}
