// Package labrpc is an in-memory network. It implements the subset of the course's labrpc package
// that Raft and its tests need.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"log"
	"math/rand"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A Network connects named endpoints to named servers.
type Network struct {
	mu           sync.Mutex
	isReliable   bool
	isReordering bool
	isEnabled    map[interface{}]bool        // keyed by endpoint name
	serverOf     map[interface{}]interface{} // keyed by endpoint name
	servers      map[interface{}]*Server
	ends         map[interface{}]*ClientEnd
	calls        int64
}

func MakeNetwork() *Network {
	return &Network{
		isReliable: true,
		isEnabled:  map[interface{}]bool{},
		serverOf:   map[interface{}]interface{}{},
		servers:    map[interface{}]*Server{},
		ends:       map[interface{}]*ClientEnd{},
	}
}

func (rn *Network) set(change func()) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	change()
}

func (rn *Network) Reliable(yes bool)       { rn.set(func() { rn.isReliable = yes }) }
func (rn *Network) LongReordering(yes bool) { rn.set(func() { rn.isReordering = yes }) }

func (rn *Network) Enable(end interface{}, yes bool) {
	rn.set(func() { rn.isEnabled[end] = yes })
}

func (rn *Network) Connect(end, server interface{}) {
	rn.set(func() { rn.serverOf[end] = server })
}

func (rn *Network) AddServer(name interface{}, server *Server) {
	rn.set(func() { rn.servers[name] = server })
}

func (rn *Network) DeleteServer(name interface{}) {
	rn.set(func() { delete(rn.servers, name) })
}

// GetTotalCount returns the number of requests sent.
func (rn *Network) GetTotalCount() int { return int(atomic.LoadInt64(&rn.calls)) }

// A ClientEnd sends requests to one server.
type ClientEnd struct {
	name    interface{}
	network *Network
	relay   Relay // see SetCall
}

func (rn *Network) MakeEnd(name interface{}) *ClientEnd {
	end := &ClientEnd{name: name, network: rn}
	rn.set(func() { rn.ends[name] = end })
	return end
}

type reqMsg struct {
	method string // Raft.RequestVote
	args   []byte
}

type replyMsg struct {
	ok    bool
	reply []byte
}

// Call sends a request and waits for the reply. It returns false if no reply arrives.
func (e *ClientEnd) Call(method string, args, reply interface{}) bool {
	request := reqMsg{method: method, args: encode(reflect.ValueOf(args))}
	response := e.send(request)
	if response.ok {
		decode(response.reply, reply)
	}
	return response.ok
}

func (e *ClientEnd) send(request reqMsg) replyMsg {
	if e.relay != nil {
		reply, ok := e.relay(e.name.(string), request.method, request.args)
		return replyMsg{ok, reply}
	}
	atomic.AddInt64(&e.network.calls, 1)
	return e.network.deliver(e.name, request)
}

// route returns the server that an endpoint currently reaches, or nil, and the network settings.
func (rn *Network) route(end interface{}) (server *Server, isReliable, isReordering bool) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if rn.isEnabled[end] {
		server = rn.servers[rn.serverOf[end]]
	}
	return server, rn.isReliable, rn.isReordering
}

func (rn *Network) deliver(end interface{}, request reqMsg) replyMsg {
	server, isReliable, _ := rn.route(end)
	if server == nil {
		sleepUpTo(100) // simulate a timeout
		return replyMsg{}
	}
	if !isReliable {
		sleepUpTo(25)
		if rand.Intn(10) == 0 {
			return replyMsg{}
		}
	}
	reply := server.dispatch(request)
	// Drop the reply if the server crashed or was disconnected in the meantime.
	now, isReliable, isReordering := rn.route(end)
	if now != server || !isReliable && rand.Intn(10) == 0 {
		return replyMsg{}
	}
	if isReordering && rand.Intn(3) > 0 {
		sleepUpTo(200 + rand.Intn(2000))
	}
	return reply
}

func sleepUpTo(milliseconds int) {
	time.Sleep(time.Duration(rand.Intn(milliseconds)) * time.Millisecond)
}

// A Server dispatches requests to its services by name.
type Server struct {
	services map[string]*Service
	handler  Handler // see SetDispatch
}

func MakeServer() *Server { return &Server{services: map[string]*Service{}} }

func (rs *Server) AddService(service *Service) { rs.services[service.name] = service }

func (rs *Server) dispatch(request reqMsg) replyMsg {
	if rs.handler != nil {
		reply, ok := rs.handler(request.method, request.args)
		return replyMsg{ok, reply}
	}
	dot := strings.LastIndex(request.method, ".")
	service := rs.services[request.method[:dot]]
	if service == nil {
		log.Fatalf("labrpc: unknown service in %s", request.method)
	}
	return service.call(request.method[dot+1:], request.args)
}

// A Service exposes the exported methods of a value as RPC handlers.
type Service struct {
	name     string
	receiver reflect.Value
}

func MakeService(receiver interface{}) *Service {
	value := reflect.ValueOf(receiver)
	return &Service{reflect.Indirect(value).Type().Name(), value}
}

func (s *Service) call(name string, request []byte) replyMsg {
	method := s.receiver.MethodByName(name)
	if !method.IsValid() {
		log.Fatalf("labrpc: %s has no method %s", s.name, name)
	}
	args, reply := reflect.New(method.Type().In(0).Elem()), reflect.New(method.Type().In(1).Elem())
	decode(request, args.Interface())
	method.Call([]reflect.Value{args, reply})
	return replyMsg{true, encode(reply)}
}

func encode(value reflect.Value) []byte {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).EncodeValue(value); err != nil {
		log.Fatalf("labrpc: %v", err)
	}
	return buffer.Bytes()
}

func decode(data []byte, into interface{}) {
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(into); err != nil {
		log.Fatalf("labrpc: %v", err)
	}
}
