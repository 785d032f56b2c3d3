package tester

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lab/labrpc"
	"lab/tester1/sockrpc"
)

// MakeConfig starts a cluster with one group of n processes of a program in src/main.
func MakeConfig(t *testing.T, n int, program string, options []string) *Config {
	cfg := newConfig(t)
	cfg.MakeGroupStart(program, options, GRP0, n)
	return cfg
}

// MakeGroupStart starts a new group of n processes.
func (cfg *Config) MakeGroupStart(program string, options []string, gid Tgid, n int) {
	// The sockets of the processes are named after this one.
	socket := fmt.Sprintf("/tmp/lab-%d-%s-%d", os.Getpid(), cfg.Name(), cfg.ends.Add(1))
	sockrpc.Listen(socket, serve([]any{&Router{cfg.net}}).Dispatch)
	cfg.Cleanup(func() { os.Remove(socket) })
	launch := func(gid Tgid, me int, ends []string, disk *Persister) *instance {
		args := append([]string{}, options...)
		args = append(args, fmt.Sprint(gid), fmt.Sprint(me), fmt.Sprint(len(ends)), socket)
		process := runDaemon(cfg.net, program, append(args, ends...))
		return connect(process, socket+ends[me], disk)
	}
	cfg.MakeGroup(launch, gid, n)
	cfg.Group(gid).StartServers()
}

// Options returns the options of a process that takes a snapshot if Raft's state exceeds this size.
func Options(maxRaftState int) []string {
	if maxRaftState == NoSnapshots {
		return nil
	}
	return []string{fmt.Sprint("--max-raft-state=", maxRaftState)}
}

func runDaemon(net *labrpc.Network, program string, args []string) *exec.Cmd {
	dir, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	root := dir[:strings.LastIndex(dir, "src")]
	process := exec.Command(filepath.Join(root, "src", "main", program), args...)
	process.Stdout, process.Stderr = os.Stdout, os.Stderr
	if err := process.Start(); err != nil {
		log.Fatal(err)
	}
	return process
}

// connect sends a new process its disk, and waits until its services run.
func connect(process *exec.Cmd, socket string, disk *Persister) *instance {
	control := sockrpc.Dial(socket + controlSuffix)
	control.Call("Daemon.Boot", &Disk{disk.ReadRaftState(), disk.ReadSnapshot()}, new(bool))
	stop := func() *Persister {
		var saved Disk
		control.Call("Daemon.ReadDisk", new(bool), &saved)
		if err := process.Process.Kill(); err != nil {
			log.Fatal(err)
		}
		_ = process.Wait() // reports the signal
		if control.Call("Daemon.ReadDisk", new(bool), &Disk{}) {
			log.Fatal("a killed process still answers")
		}
		os.Remove(socket)
		os.Remove(socket + controlSuffix)
		return saved.persister()
	}
	return &instance{handle: sockrpc.Dial(socket), stop: stop}
}

// A Router passes the requests of the processes to the tester's network.
type Router struct{ net *labrpc.Network }

// A Packet is an encoded request or reply.
type Packet struct {
	End, Method string
	Data        []byte
	OK          bool
}

// Forward sends a request through the endpoint that it names.
func (r *Router) Forward(request, reply *Packet) {
	reply.Data, reply.OK = r.net.LookupEnd(request.End).Forward(request.Method, request.Data)
}
