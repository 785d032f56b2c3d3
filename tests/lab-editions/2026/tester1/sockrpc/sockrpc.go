// Package sockrpc sends requests between processes over Unix sockets.
package sockrpc

import (
	"encoding/gob"
	"log"
	"net"
	"sync"
	"time"

	"lab/labrpc"
)

// A frame is a request, or the reply with the same ID.
type frame struct {
	ID     int
	Method string
	Data   []byte
	OK     bool
}

// Listen answers the requests to the socket at path in the background.
func Listen(path string, handle labrpc.Handler) {
	listener, err := net.Listen("unix", path)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go answer(conn, handle)
		}
	}()
}

func answer(conn net.Conn, handle labrpc.Handler) {
	encoder, decoder := gob.NewEncoder(conn), gob.NewDecoder(conn)
	for {
		var request frame
		if decoder.Decode(&request) != nil {
			return
		}
		go func() {
			data, ok := handle(request.Method, request.Data)
			_ = encoder.Encode(frame{ID: request.ID, Data: data, OK: ok}) // the caller may have exited
		}()
	}
}

type client struct {
	encoder *gob.Encoder
	closed  chan struct{}

	mu      sync.Mutex
	lastID  int
	pending map[int]chan frame
}

// Dial waits for the socket at path. Its requests fail once the other process has exited.
func Dial(path string) labrpc.Handler {
	for range 500 {
		if conn, err := net.Dial("unix", path); err == nil {
			c := &client{encoder: gob.NewEncoder(conn), closed: make(chan struct{}),
				pending: map[int]chan frame{}}
			go c.receive(gob.NewDecoder(conn))
			return c.call
		}
		time.Sleep(20 * time.Millisecond)
	}
	panic("no process listens on " + path)
}

func (c *client) receive(decoder *gob.Decoder) {
	defer close(c.closed)
	for {
		var reply frame
		if decoder.Decode(&reply) != nil {
			return
		}
		c.mu.Lock()
		c.pending[reply.ID] <- reply
		delete(c.pending, reply.ID)
		c.mu.Unlock()
	}
}

func (c *client) call(method string, args []byte) ([]byte, bool) {
	replies := make(chan frame, 1)
	c.mu.Lock()
	c.lastID++
	request := frame{ID: c.lastID, Method: method, Data: args}
	c.pending[request.ID] = replies
	c.mu.Unlock()
	if c.encoder.Encode(request) != nil {
		return nil, false
	}
	select {
	case reply := <-replies:
		return reply.Data, reply.OK
	case <-c.closed:
		return nil, false
	}
}
