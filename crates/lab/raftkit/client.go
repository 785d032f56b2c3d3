package raftkit

import (
	"reflect"
	"time"
)

// requestIntervals lists the possible intervals between client requests, in microseconds. Each run
// picks one. Without this throttle, a client that finds no leader would retry a million times a
// second, and a test with many clients would never finish. Some runs use a shorter interval because
// some bugs only appear under load.
var requestIntervals = []int{10_000, 10_000, 10_000, 1_000}

// maxLockPause is the maximum time that a goroutine pauses at a mutex operation, in microseconds.
// Half of the runs add such pauses even if no faults are configured. Without a pause, no message
// could arrive between two critical sections.
const maxLockPause = 500

// saveSlowdownFactor is the factor by which persisting is slower in the service tests. Many of them
// take no snapshots, so each save encodes the entire log.
const saveSlowdownFactor = 2

// requestInterval is the interval between client requests in microseconds, or 0 if the tests have
// no clients.
var (
	requestInterval int
	nextRequestTime time.Time
)

// InitClients is called at the start of a program that runs the service tests.
func InitClients() {
	requestInterval = intFromEnv("RAFTKIT_REQUEST_INTERVAL", requestIntervals[randomBelow(len(requestIntervals))])
	if yieldPercent == 0 && randomBelow(2) == 0 {
		yieldPercent = 10
		maxPause = maxLockPause
	}
}

// maxQueueTime is the maximum time that a request is queued. Some clients send to all servers at
// once or retry after a timeout. Their queue would otherwise grow until every request timed out.
const maxQueueTime = 250 * time.Millisecond

// throttleClient blocks a client until the requests queued before it have been sent. The servers
// keep running in the meantime.
func throttleClient() {
	if requestInterval <= 0 {
		return
	}
	now := time.Now()
	if nextRequestTime.Before(now) {
		nextRequestTime = now
	}
	if nextRequestTime.Sub(now) > maxQueueTime {
		sleepMicros(requestInterval)
		return
	}
	nextRequestTime = nextRequestTime.Add(time.Duration(requestInterval) * time.Microsecond)
	time.Sleep(nextRequestTime.Sub(now))
}

// A pendingRequest holds what is needed to trace the result of a client request when it returns.
type pendingRequest struct {
	isGet bool
	key   string
	shard int // see shardOf
	group int // the replica group that the request was sent to, 0 if none, or unknownGroup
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
	pendingRequests = map[int]pendingRequest{}
	lastRequestID   int
	tracedValues    = map[string]tracedValue{}
)

// ClientRequestStarted is called when a client starts a request, and returns the request's ID. For
// a write, values holds the value to write and, in some editions of the lab, its version.
func ClientRequestStarted(client any, call, key string, values ...any) int {
	shard := shardOf(key)
	kitLock.Lock()
	defer kitLock.Unlock()
	if clients[client] == 0 {
		clients[client] = len(clients) + 1
	}
	lastRequestID++
	pendingRequests[lastRequestID] = pendingRequest{isGet: call == "Get", key: key, shard: shard}
	l := newLine().addInt("ask", lastRequestID).addInt("client", clients[client]).addText("call", call)
	l = l.addPercentEncoded("key", key)
	if call == "Append" {
		key = "" // the value is only a suffix of the key's value
	}
	l.appendClientValues(lastRequestID, key, true, values).appendTestLine().write()
	return lastRequestID
}

// ClientRequestFinished is called when a client request returns. values holds the results, which
// are the value, the version and the error, in that order. Some editions of the lab return only one
// of them, or none.
func ClientRequestFinished(requestID int, values ...any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	q := pendingRequests[requestID]
	delete(pendingRequests, requestID)
	q.traceServingGroup(requestID)
	newLine().addInt("answer", requestID).appendClientValues(requestID, q.key, q.isGet, values).write()
}

// appendClientValues appends the value, version and error of a request or result, whichever are
// present.
func (l line) appendClientValues(requestID int, key string, hasValue bool, values []any) line {
	for _, value := range values {
		switch v := reflect.ValueOf(value); {
		case v.Kind() == reflect.String && hasValue:
			l = l.appendDeltaValue(requestID, key, v.String())
			hasValue = false
		case v.Kind() == reflect.String:
			l = l.addText("error", v.String())
		case v.CanInt() || v.CanUint():
			l = l.addInt("version", reflectValueToInt(v))
		}
	}
	return l
}

// appendDeltaValue appends a value, omitting a long prefix that it shares with the key's previous
// value.
func (l line) appendDeltaValue(requestID int, key, value string) line {
	text := appendPercentEncoded(nil, value)
	last := tracedValues[key]
	same := 0
	for same < len(text) && same < len(last.text) && text[same] == last.text[same] {
		same++
	}
	if same <= maxTextLen {
		same = 0
	}
	if len(text)-same > maxValueSuffixLen {
		return append(l.addKey("value"), "null,"...)
	}
	if same > 0 {
		l = l.addPair("after", last.requestID, same)
	}
	if key != "" {
		tracedValues[key] = tracedValue{requestID, text}
	}
	return l.addEscaped("value", text[same:])
}

// appendPercentEncoded appends text, percent-encoding the bytes that JSON would have to escape. The
// encoding is injective and preserves prefixes.
func appendPercentEncoded(l line, text string) line {
	const digits = "0123456789abcdef"
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '%' {
			l = append(l, '%', digits[c>>4], digits[c&15])
		} else {
			l = append(l, c)
		}
	}
	return l
}
