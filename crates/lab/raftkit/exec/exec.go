// Package exec runs the tester's processes as goroutines.
package exec

import (
	"io"
	"raftkit/hooks/mit"
	"raftkit/net"
	"strings"
)

type Cmd struct {
	Stdout, Stderr io.Writer
	Process        *Process
	program        string
	args           []string
}

// A Process is identified by its server's endpoint names. Each of the process's sockets is named
// after one of these endpoints.
type Process struct{ ends []string }

// firstEndpointArg is the position of the server's first endpoint in the arguments. It follows the
// group, the server ID, the number of servers and the tester's endpoint.
const firstEndpointArg = 4

func Command(path string, args ...string) *Cmd {
	return &Cmd{program: path[strings.LastIndexByte(path, '/')+1:], args: args}
}

func (c *Cmd) Start() error {
	rest := c.args
	for len(rest) > 0 && strings.HasPrefix(rest[0], "-") {
		rest = rest[1:]
	}
	c.Process = &Process{rest[firstEndpointArg:]}
	go mit.Programs[c.program](c.args)
	return nil
}

func (c *Cmd) Wait() error { return nil }

func (p *Process) Kill() error {
	mit.HaltProcess(p.ends[0])
	for _, end := range p.ends {
		net.Hangup(end)
	}
	return nil
}
