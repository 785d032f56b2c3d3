package raftkit

import (
	"reflect"
	"time"
)

// askTimes are what a request of a client takes, in microseconds, one after the other. Each run has
// one of them. Otherwise a client without a leader would ask a million times a second, and a test
// with many clients would never end. Some bugs need a crowd, so some runs are quicker.
var askTimes = []int{10_000, 10_000, 10_000, 1_000}

// shortPause is how many microseconds a goroutine waits at some locks in half of the runs, also on
// the lab's own network. Otherwise no message could arrive between two locks of a server.
const shortPause = 500

// saveTime is how many times longer a server of a service saves. Many tests have no snapshots, so
// each save encodes the log of a whole run.
const saveTime = 2

// ask is 0 if the tests have no clients.
var (
	ask     int
	nextAsk time.Time
)

// BeginClients is called at the start of a program with the tests of a service.
func BeginClients() {
	ask = setting("RAFTKIT_ASK", askTimes[randomBelow(len(askTimes))])
	if shuffle == 0 && randomBelow(2) == 0 {
		shuffle, pause = 10, shortPause
	}
}

// queueTime is how long a request waits at most. Some clients ask all servers at once, or ask again
// after a timeout. Their queue would grow until no answer came in time.
const queueTime = 250 * time.Millisecond

// waitForTurn lets a client wait until the requests before his have left. The servers go on
// meanwhile.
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

// A question is what a client asked and has no answer to.
type question struct {
	isGet bool
	key   string
}

// A toldValue is the newest value of a key in the trace. The next one often begins like it.
type toldValue struct {
	ask  int
	text []byte
}

// freshMax is how many bytes of a value the trace has beyond those that it had before. A longer
// value is null.
const freshMax = 4_096

var (
	clients   = map[any]int{}
	questions = map[int]question{}
	lastAsk   int
	told      = map[string]toldValue{}
)

// Asked is called when a client asks. After the key follow the value and the version, if there are
// any. It gives the question a number.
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
		key = "" // this value is only a part of the key's
	}
	l.values(lastAsk, key, true, values).testLine().write()
	return lastAsk
}

// Answered is called when a client has its answer: a value, a version and an error, in this order.
// Some editions have only one of them, or none.
func Answered(ask int, values ...any) {
	kitLock.Lock()
	defer kitLock.Unlock()
	q := questions[ask]
	delete(questions, ask)
	newLine().number("answer", ask).values(ask, q.key, q.isGet, values).write()
}

// values adds a value, a version and an error.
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

// valueOf adds a value. If it begins like the newest one of its key, only the rest is written.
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

// plain writes a text in letters that JSON does not change. Different texts stay different, and a
// text that begins with another one still does.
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
