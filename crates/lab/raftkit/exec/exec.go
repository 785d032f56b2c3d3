// Package exec runs the tester's processes as goroutines.
package exec

import (
	"io"
	"raftkit/hooks/mit"
	"raftkit/net"
	"slices"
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

func Command(path string, args ...string) *Cmd {
	return &Cmd{program: path[strings.LastIndexByte(path, '/')+1:], args: args}
}

func (c *Cmd) Start() error {
	c.Process = &Process{slices.DeleteFunc(slices.Clone(c.args), func(arg string) bool {
		return !mit.IsEndpoint(arg)
	})}
	program := mit.Programs[c.program]
	if program == nil || len(c.Process.ends) == 0 {
		mit.SkipTest("starts the program " + c.program + " in a way that the kit does not recognize")
	}
	go program(c.args)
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
