package raftkit

import (
	"reflect"
	"time"
)

// askTimes lists the possible intervals between client requests, in microseconds. Each run picks
// one. Without this throttle, a client that finds no leader would retry a million times a second,
// and a test with many clients would never finish. Some runs use a shorter interval because some
// bugs only appear under load.
var askTimes = []int{10_000, 10_000, 10_000, 1_000}

// shortPause is the maximum pause at a lock, in microseconds. Half of the runs use it, even on the
// lab's own network. Without it, no message could arrive between two critical sections.
const shortPause = 500

// saveTime is the factor by which persisting is slower in the service tests. Many of them take no
// snapshots, so each save encodes the entire log.
const saveTime = 2

// ask is the interval between client requests in microseconds, or 0 if the tests have no clients.
var (
	ask     int
	nextAsk time.Time
)

// BeginClients is called at the start of a program that runs the service tests.
func BeginClients() {
	ask = setting("RAFTKIT_ASK", askTimes[randomBelow(len(askTimes))])
	if shuffle == 0 && randomBelow(2) == 0 {
		shuffle, pause = 10, shortPause
	}
}

// queueTime is the maximum time that a request is queued. Some clients send to all servers at once
// or retry after a timeout. Their queue would otherwise grow until every request timed out.
const queueTime = 250 * time.Millisecond

// waitForTurn blocks a client until the requests queued before it have been sent. The servers keep
// running in the meantime.
func waitForTurn() {
	if ask <= 0 {
		return
	}
	now := time.Now()
	if nextAsk.Before(now) {
		nextAsk = now
	}
	if nextAsk.Sub(now) > queueTime {
		sleep(ask)
		return
	}
	nextAsk = nextAsk.Add(time.Duration(ask) * time.Microsecond)
	time.Sleep(nextAsk.Sub(now))
}

// A question is a pending client request.
type question struct {
	isGet bool
	key   string
}

// A toldValue is the last value traced for a key. The next value often shares a prefix with it.
type toldValue struct {
	ask  int
	text []byte
}

// freshMax is the maximum number of bytes traced for a value, excluding the prefix shared with the
// previous value. A longer value is traced as null.
const freshMax = 4_096

var (
	clients   = map[any]int{}
	questions = map[int]question{}
	lastAsk   int
	told      = map[string]toldValue{}
)

// Asked is called when a client starts a request, and returns the request's ID. The optional values
// are the value and the version.
func Asked(client any, call, key string, values ...any) int {
	kitLock.Lock()
	defer kitLock.Unlock()
	if clients[client] == 0 {
		clients[client] = len(clients) + 1
	}
	lastAsk++
	questions[lastAsk] = question{call == "Get", key}
	l := newLine().number("ask", lastAsk).number("client", clients[client]).text("call", call)
	l = append(plain(append(l.key("key"), '"'), key), '"', ',')
	if call == "Append" {
		key = "" // the value is only a suffix of the key's value
	}
	l.values(lastAsk, key, true, values).testLine().write()
	return lastAsk
}

// Answered is called when a client request returns. The values are a value, a version and an error,
// in that order. Some editions of the lab return only one of them, or none.
func Answered(ask int, values ...any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	q := questions[ask]
	delete(questions, ask)
	newLine().number("answer", ask).values(ask, q.key, q.isGet, values).write()
}

// values appends a value, a version and an error.
func (l line) values(ask int, key string, hasValue bool, values []any) line {
	for _, value := range values {
		switch v := reflect.ValueOf(value); {
		case v.Kind() == reflect.String && hasValue:
			l = l.valueOf(ask, key, v.String())
			hasValue = false
		case v.Kind() == reflect.String:
			l = l.text("error", v.String())
		case v.CanInt() || v.CanUint():
			l = l.number("version", toInt(v))
		}
	}
	return l
}

// valueOf appends a value, omitting a long prefix that it shares with the key's previous value.
func (l line) valueOf(ask int, key, value string) line {
	text := plain(nil, value)
	last, same := told[key], 0
	for same < len(text) && same < len(last.text) && text[same] == last.text[same] {
		same++
	}
	if same <= textMax {
		same = 0
	}
	if len(text)-same > freshMax {
		return append(l.key("value"), "null,"...)
	}
	if same > 0 {
		l = append(pair(l.key("after"), last.ask, same), ',')
	}
	if key != "" {
		told[key] = toldValue{ask, text}
	}
	return append(append(append(l.key("value"), '"'), text[same:]...), '"', ',')
}

// plain appends text, percent-encoding the bytes that JSON would have to escape. The encoding is
// injective and preserves prefixes.
func plain(l line, text string) line {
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
