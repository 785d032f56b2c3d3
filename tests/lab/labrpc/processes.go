package labrpc

import "reflect"

// Since 2026, a server runs in its own process, and its requests pass through the tester's network
// in encoded form.

// A Handler answers an encoded request.
type Handler func(method string, args []byte) (reply []byte, ok bool)

// A Relay sends an encoded request through the endpoint with this name in another process.
type Relay func(end, method string, args []byte) (reply []byte, ok bool)

// SetCall makes the endpoint pass its requests to relay.
func (e *ClientEnd) SetCall(relay Relay) { e.relay = relay }

// SetDispatch makes the server pass its requests to handler.
func (rs *Server) SetDispatch(handler Handler) { rs.handler = handler }

// LookupEnd returns the endpoint with this name.
func (rn *Network) LookupEnd(name interface{}) (end *ClientEnd) {
	rn.set(func() { end = rn.ends[name] })
	return end
}

// Forward sends an encoded request.
func (e *ClientEnd) Forward(method string, args []byte) ([]byte, bool) {
	response := e.send(reqMsg{method: method, args: args})
	return response.reply, response.ok
}

// Dispatch answers an encoded request.
func (rs *Server) Dispatch(method string, args []byte) ([]byte, bool) {
	response := rs.dispatch(reqMsg{method: method, args: args})
	return response.reply, response.ok
}

// Call encodes a request for the handler, and decodes its reply.
func (handle Handler) Call(method string, args, reply interface{}) bool {
	data, ok := handle(method, encode(reflect.ValueOf(args)))
	if ok {
		decode(data, reply)
	}
	return ok
}
