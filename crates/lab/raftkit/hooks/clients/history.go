package clients

import (
	"reflect"

	"raftkit/internal/inspect"
	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

// A PendingRequest holds what is needed to trace the result of a client request when it returns.
type PendingRequest struct {
	isGet bool
	Key   string
	shard int // see shardOf
	Group int // the replica group that the request was sent to, 0 if none, or UnknownGroup
}

// A tracedValue is the last value traced for a key. The next value often shares a prefix with it.
type tracedValue struct {
	requestID int
	text      []byte
}

// maxValueSuffixLen is the maximum number of bytes traced for a value, excluding the prefix shared
// with the previous value. A longer value is traced as null.
const maxValueSuffixLen = 4_096

var (
	clients         = map[any]int{}
	PendingRequests = map[int]PendingRequest{}
	lastRequestID   int
	tracedValues    = map[string]tracedValue{}
)

// RequestStarted is called when a client starts a request, and returns the request's ID. For
// a write, values holds the value to write and, in some editions of the lab, its version.
func RequestStarted(client any, call, key string, values ...any) int {
	shard := shardOf(key)
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	if clients[client] == 0 {
		clients[client] = len(clients) + 1
	}
	lastRequestID++
	PendingRequests[lastRequestID] = PendingRequest{isGet: call == "Get", Key: key, shard: shard}
	l := trace.NewLine().AddInt("ask", lastRequestID).AddInt("client", clients[client])
	l = l.AddText("call", call).AddPercentEncoded("key", key)
	if call == "Append" {
		key = "" // the value is only a suffix of the key's value
	}
	appendClientValues(l, lastRequestID, key, true, values).AddTestLine().Write()
	return lastRequestID
}

// RequestFinished is called when a client request returns. values holds the results, which
// are the value, the version and the error, in that order. Some editions of the lab return only one
// of them, or none.
func RequestFinished(requestID int, values ...any) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	q := PendingRequests[requestID]
	delete(PendingRequests, requestID)
	q.traceServingGroup(requestID, values)
	l := trace.NewLine().AddInt("answer", requestID)
	appendClientValues(l, requestID, q.Key, q.isGet, values).Write()
}

// appendClientValues appends the value, version and error of a request or result, whichever are
// present.
func appendClientValues(l trace.Line, requestID int, key string, hasValue bool, values []any) trace.Line {
	for _, value := range values {
		switch v := reflect.ValueOf(value); {
		case v.Kind() == reflect.String && hasValue:
			l = appendDeltaValue(l, requestID, key, v.String())
			hasValue = false
		case v.Kind() == reflect.String:
			l = l.AddText("error", v.String())
		case v.CanInt() || v.CanUint():
			l = l.AddInt("version", inspect.ReflectValueToInt(v))
		}
	}
	return l
}

// appendDeltaValue appends a value, omitting a long prefix that it shares with the key's previous
// value.
func appendDeltaValue(l trace.Line, requestID int, key, value string) trace.Line {
	text := trace.AppendPercentEncoded(nil, value)
	last := tracedValues[key]
	same := 0
	for same < len(text) && same < len(last.text) && text[same] == last.text[same] {
		same++
	}
	if same <= trace.MaxTextLen {
		same = 0
	}
	if len(text)-same > maxValueSuffixLen {
		return append(l.AddKey("value"), "null,"...)
	}
	if same > 0 {
		l = l.AddPair("after", last.requestID, same)
	}
	if key != "" {
		tracedValues[key] = tracedValue{requestID, text}
	}
	return l.AddEscaped("value", text[same:])
}
