package callstack

import "testing"

func TestFunctionNameOmitsReceiver(t *testing.T) {
	for name, want := range map[string]string{
		"startElection":                "startElection",
		"(*Raft).startElection.func1":  "startElection",
		"(*list[...]).add":             "add",
		"log.last":                     "last",
		"Make.func2.1":                 "Make",
		"(*Raft).ticker.gowrap1":       "ticker",
		"(*Raft).persist.deferwrap1.2": "persist",
	} {
		if got := ShortFunctionName(name); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
}
