package exec

import (
	"errors"
	"os"
	"raftkit/hooks/mit"
	"raftkit/net"
	"testing"
	"time"
)

func TestKillClosesProcessConnections(t *testing.T) {
	mit.Programs["server"] = func([]string) {}
	for _, name := range []string{"first", "own"} {
		mit.EndpointCreated(nil, new(int), name)
	}
	command := Command("/src/main/server", "--flag", "0", "1", "2", "tester", "first", "own")
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	own, other := listenAndDial(t, "/tmp/own-ctl"), listenAndDial(t, "/tmp/tester")
	if err := command.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if isOpen(own) || !isOpen(other) {
		t.Error("Kill should close the process's connections and no others")
	}
}

func listenAndDial(t *testing.T, address string) net.Conn {
	listener, _ := net.Listen("unix", address)
	go listener.Accept()
	conn, err := net.Dial("unix", address)
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

func isOpen(conn net.Conn) bool {
	conn.SetReadDeadline(time.Now())
	_, err := conn.Read(make([]byte, 1))
	return errors.Is(err, os.ErrDeadlineExceeded)
}
