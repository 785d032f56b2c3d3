// Package rpc defines the requests of all key/value services.
package rpc

// Err is the outcome of a request.
type Err string

// The outcomes that the course defines.
const (
	OK             Err = "OK"
	ErrNoKey       Err = "ErrNoKey"
	ErrVersion     Err = "ErrVersion"
	ErrMaybe       Err = "ErrMaybe"
	ErrWrongLeader Err = "ErrWrongLeader"
	ErrWrongGroup  Err = "ErrWrongGroup"
)

// Tversion counts the writes to a key.
type Tversion uint64

// Args is a get, or a put that requires the key to have this version.
type Args struct {
	IsPut      bool
	Key, Value string
	Version    Tversion
}

// A Reply is the result of a request.
type Reply struct {
	Value   string
	Version Tversion
	Err     Err
}
