package mit

import (
	"strings"
	"testing"

	"raftkit/internal/host"
	"raftkit/internal/trace"
)

func TestArbitraryValueEncodesAsJSON(t *testing.T) {
	type inner struct{ Term, Index int }
	value := struct {
		Text    string
		Entries []inner
		Data    []byte
		Next    *inner
		Any     any
		Number  float64
	}{"\"ä\n", []inner{{1, 1}, {1, 2}, {2, 3}}, make([]byte, 9), nil, []int{1}, 0.5}
	host.Lines = nil
	addValue(trace.NewLine(), "is", value).Write()
	want := `{"is":{"Text":"\"...","Entries":[[2,1],[1,2]],"Data":{"size":9},"Next":null,` +
		`"Any":{"size":1},"Number":0.5}}`
	if got := strings.Join(host.Lines, ""); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
