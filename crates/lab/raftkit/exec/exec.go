// Package exec runs the tester's processes as goroutines.
package exec

import (
	"io"
	"raftkit"
	"raftkit/net"
	"strings"
)

type Cmd struct {
	Stdout, Stderr io.Writer
	Process        *Process
	program        string
	args           []string
}

// A Process is known by the ends of the connections that its server has. Its sockets have the name
// of one of them.
type Process struct{ ends []string }

// endArgument is the place of the server's first own end. Before it stand the group, the server,
// how many there are, and the tester's end.
const endArgument = 4

func Command(path string, args ...string) *Cmd {
	return &Cmd{program: path[strings.LastIndexByte(path, '/')+1:], args: args}
}

func (c *Cmd) Start() error {
	rest := c.args
	for len(rest) > 0 && strings.HasPrefix(rest[0], "-") {
		rest = rest[1:]
	}
	c.Process = &Process{rest[endArgument:]}
	go raftkit.Programs[c.program](c.args)
	return nil
}

func (c *Cmd) Wait() error { return nil }

func (p *Process) Kill() error {
	raftkit.HaltProcess(p.ends[0])
	for _, end := range p.ends {
		net.Hangup(end)
	}
	return nil
}
