// Package net provides in-memory sockets between the tester and its servers, for the labs since
// 2026.
package net

import (
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
)

type (
	Conn     = net.Conn
	Listener = net.Listener
)

var errNoListener = errors.New("connection refused")

var (
	mutex     sync.Mutex
	listeners = map[string]*listener{}
	dialed    []connection // a slice, to keep the order deterministic
)

// A connection is the dialing side of a pipe.
type connection struct {
	Conn
	address string
}

type listener struct {
	address string
	dials   chan Conn
	closed  chan struct{}
	close   sync.Once
}

func Listen(_, address string) (Listener, error) {
	mutex.Lock()
	defer mutex.Unlock()
	l := &listener{address: address, dials: make(chan Conn), closed: make(chan struct{})}
	listeners[address] = l
	return l, nil
}

func Dial(_, address string) (Conn, error) {
	mutex.Lock()
	l := listeners[address]
	mutex.Unlock()
	if l == nil {
		return nil, errNoListener
	}
	here, there := net.Pipe()
	select {
	case l.dials <- there:
		mutex.Lock()
		defer mutex.Unlock()
		dialed = append(dialed, connection{here, address})
		return here, nil
	case <-l.closed:
		return nil, errNoListener
	}
}

// Hangup closes all connections to addresses that contain name, as the OS does when a process
// exits. Otherwise pending calls would block forever.
func Hangup(name string) {
	mutex.Lock()
	defer mutex.Unlock()
	dialed = slices.DeleteFunc(dialed, func(c connection) bool {
		return strings.Contains(c.address, name) && c.Close() == nil
	})
}

func (l *listener) Accept() (Conn, error) {
	select {
	case conn := <-l.dials:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.close.Do(func() { close(l.closed) })
	mutex.Lock()
	defer mutex.Unlock()
	if listeners[l.address] == l {
		delete(listeners, l.address)
	}
	return nil
}

func (l *listener) Addr() net.Addr { return nil }
