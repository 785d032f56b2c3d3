package tester

import (
	"testing"

	"lab/labrpc"
)

// FstartServer starts a server, and returns its services. Those with a Kill method are killed when
// the server crashes.
type FstartServer func(ends []*labrpc.ClientEnd, gid Tgid, me int, disk *Persister) []any

// MakeConfig starts a cluster with one group of n servers.
func MakeConfig(t *testing.T, n int, start FstartServer) *Config {
	cfg := newConfig(t)
	cfg.MakeGroupStart(GRP0, n, start)
	return cfg
}

// MakeGroupStart starts a new group of n servers.
func (cfg *Config) MakeGroupStart(gid Tgid, n int, start FstartServer) {
	launch := func(gid Tgid, me int, names []string, disk *Persister) *instance {
		var ends []*labrpc.ClientEnd
		for _, name := range names {
			ends = append(ends, cfg.net.LookupEnd(name))
		}
		services := start(ends, gid, me, disk)
		stop := func() *Persister {
			saved := disk.Copy()
			kill(services)
			return saved
		}
		return &instance{handle: serve(services).Dispatch, stop: stop}
	}
	cfg.MakeGroup(launch, gid, n)
	cfg.Group(gid).StartServers()
}

func kill(services []any) {
	for _, service := range services {
		if service, ok := service.(interface{ Kill() }); ok {
			service.Kill()
		}
	}
}
