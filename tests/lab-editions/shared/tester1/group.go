package tester

import "lab/labrpc"

// An instance is a running server.
type instance struct {
	handle labrpc.Handler
	// stop crashes the server, and returns what it has persisted.
	stop func() *Persister
}

// A launcher starts server me of a group. ends names its endpoints, one for each server.
type launcher func(gid Tgid, me int, ends []string, disk *Persister) *instance

// A Group is a set of servers that can reach each other.
type Group struct {
	cfg       *Config
	gid       Tgid
	launch    launcher
	disks     []*Persister
	ends      [][]string  // by sender and receiver
	instances []*instance // nil after a crash
}

// MakeGroup creates a group with empty disks. It replaces an earlier group with the same ID.
func (cfg *Config) MakeGroup(launch launcher, gid Tgid, n int) {
	g := &Group{cfg: cfg, gid: gid, launch: launch, ends: make([][]string, n),
		instances: make([]*instance, n)}
	for range n {
		g.disks = append(g.disks, MakePersister())
	}
	cfg.groups[gid] = g
}

// SrvNames returns the names of the servers.
func (g *Group) SrvNames() (names []string) {
	for i := range g.instances {
		names = append(names, ServerName(g.gid, i))
	}
	return names
}

// StartServers starts all servers that are not running.
func (g *Group) StartServers() {
	for i, name := range g.SrvNames() {
		if g.instances[i] != nil {
			continue
		}
		g.ends[i] = nil
		for _, peer := range g.SrvNames() {
			g.ends[i] = append(g.ends[i], g.cfg.makeEnd(peer))
		}
		g.instances[i] = g.launch(g.gid, i, g.ends[i], g.disks[i])
		server := labrpc.MakeServer()
		server.SetDispatch(g.instances[i].handle)
		g.cfg.net.AddServer(name, server)
		g.enable(i, true)
	}
}

func (g *Group) enable(i int, isUp bool) {
	for _, end := range g.ends[i] {
		g.cfg.net.Enable(end, isUp)
	}
}

// ShutdownServer crashes a server.
func (g *Group) ShutdownServer(i int) {
	if g.instances[i] == nil {
		return
	}
	g.enable(i, false)
	g.cfg.net.DeleteServer(ServerName(g.gid, i))
	g.disks[i] = g.instances[i].stop()
	g.instances[i] = nil
}

// Shutdown crashes all servers.
func (g *Group) Shutdown() {
	for i := range g.instances {
		g.ShutdownServer(i)
	}
}

// Server returns a connection to a running server that bypasses the network.
func (g *Group) Server(i int) labrpc.Handler { return g.instances[i].handle }

// SnapshotSize returns the size of the snapshot that a server had when it last crashed.
func (g *Group) SnapshotSize(i int) int { return len(g.disks[i].ReadSnapshot()) }

func serve(services []any) *labrpc.Server {
	server := labrpc.MakeServer()
	for _, service := range services {
		server.AddService(labrpc.MakeService(service))
	}
	return server
}
