package tinykv

import (
	"strings"
	"testing"

	"raftkit/internal/host"
)

func TestOnlyInvalidResponsesAreTraced(t *testing.T) {
	good := Response{IsSuccess: true, HasHeader: true, HasTxn: true, Results: 1,
		Command: cmdTypeSnap}
	headless, other, empty, closed := good, good, good, good
	headless.HasHeader, other.Command, empty.Results, closed.HasTxn = false, 3, 0, false
	for _, test := range []struct {
		flaw      string
		responses []Response
	}{
		{"", []Response{good}}, {"", []Response{{}}}, {"second", []Response{{}, good}},
		{"header", []Response{headless}}, {"txn", []Response{closed}},
		{"results", []Response{other}}, {"results", []Response{empty}},
	} {
		host.Lines = nil
		callback := Callback{replica: &replica{}, command: cmdTypeSnap}
		for _, response := range test.responses {
			callback.Done(response)
		}
		_, flaw, _ := strings.Cut(strings.Join(host.Lines, ""), `"flaw":`)
		if strings.Trim(flaw, `"}`) != test.flaw {
			t.Errorf("%v: %v", test, host.Lines)
		}
	}
}
