package tester

import (
	"flag"
	"os"
	"os/signal"
	"reflect"
	"runtime"
	"strconv"
	"strings"

	"lab/labrpc"
	"lab/tester1/sockrpc"
)

// controlSuffix ends the name of the socket through which the tester controls a process.
const controlSuffix = "-control"

// MaxRaftState is the size of Raft's state above which this process takes a snapshot.
var MaxRaftState int

func init() { flag.IntVar(&MaxRaftState, "max-raft-state", NoSnapshots, "snapshot threshold") }

// A TesterClnt is a process's connection to the tester.
type TesterClnt struct{ labrpc.Handler }

// FstartServer starts a server, and returns its services.
type FstartServer func(tc *TesterClnt, ends []*labrpc.ClientEnd, gid Tgid, me int,
	disk *Persister) []any

// A Disk is the content of a persister.
type Disk struct{ State, Snapshot []byte }

func (d *Disk) persister() *Persister {
	disk := MakePersister()
	disk.Save(d.State, d.Snapshot)
	return disk
}

// A Daemon is the process of one server.
type Daemon struct {
	tester *TesterClnt
	disk   *Persister
	start  func()
}

// InitDaemon is the main function of a server's process. The options in args are followed by the
// group, the server, the number of servers, the tester's socket and the server's endpoints.
func InitDaemon(args []string, start FstartServer) {
	flag.Parse()
	options := 0
	for strings.HasPrefix(os.Args[1+options], "-") {
		options++
	}
	gid, _ := strconv.Atoi(args[options])
	me, _ := strconv.Atoi(args[options+1])
	socket, names := args[options+3], args[options+4:]

	ds := &Daemon{tester: &TesterClnt{sockrpc.Dial(socket)}}
	net := labrpc.MakeNetwork()
	ends := make([]*labrpc.ClientEnd, len(names))
	for i, e := range names {
		ends[i] = net.MakeEnd(e)
		ends[i].SetCall(ds.forward)
	}
	ds.start = func() {
		services := start(ds.tester, ends, Tgid(gid), me, ds.disk)
		sockrpc.Listen(socket+names[me], serve(services).Dispatch)
	}
	sockrpc.Listen(socket+names[me]+controlSuffix, serve([]any{ds}).Dispatch)
	interrupts := make(chan os.Signal, 1)
	notify := runtime.FuncForPC(reflect.ValueOf(signal.Notify).Pointer()).Name()
	if strings.HasPrefix(notify, "os/") {
		forbidInKit("use os/signal")
	}
	signal.Notify(interrupts, os.Interrupt)
	<-interrupts
}

// forbidInKit reports a missing hook whose absence would otherwise only slow these tests down.
func forbidInKit(action string) {
	if runtime.GOARCH == "wasm" {
		panic("a server that the kit has built must not " + action)
	}
}

func (ds *Daemon) forward(end, method string, args []byte) ([]byte, bool) {
	forbidInKit("send its requests through a socket")
	var reply Packet
	ds.tester.Call("Router.Forward", &Packet{End: end, Method: method, Data: args}, &reply)
	return reply.Data, reply.OK
}

// Boot starts the services from a disk.
func (ds *Daemon) Boot(disk *Disk, _ *bool) {
	ds.disk = disk.persister()
	ds.start()
}

// ReadDisk returns what the server has persisted.
func (ds *Daemon) ReadDisk(_ *bool, disk *Disk) {
	saved := ds.disk.Copy()
	*disk = Disk{saved.ReadRaftState(), saved.ReadSnapshot()}
}
