package raftkit

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// Since 2025, each result includes an error, and each value has a version.
func TestClientVersionsAndErrorsAreTraced(t *testing.T) {
	type problem string
	hostLines = nil
	client, value := new(int), strings.Repeat("a", textMax+1)
	first := Asked(client, "Put", "a%", value, 3)
	Answered(first, problem("OK"))
	second := Asked(client, "Get", "a%")
	Answered(second, value+"\n", 4, problem("OK"))
	Answered(Asked(client, "Get", "b"), strings.Repeat("b", freshMax+1))
	for i, want := range []string{
		`"call":"Put","key":"a%25","value":"` + value + `","version":3`,
		`"error":"OK"`,
		`"call":"Get","key":"a%25"`,
		fmt.Sprintf(`"after":[%d,%d],"value":"%%0a","version":4,"error":"OK"`, first, textMax+1),
		`"call":"Get","key":"b"`,
		`"value":null`,
	} {
		begin := fmt.Sprintf(`{"ask":%d,"client":1,`, first+i/2)
		if i%2 == 1 {
			begin = fmt.Sprintf(`{"answer":%d,`, first+i/2)
		}
		got, _, _ := strings.Cut(strings.TrimSuffix(hostLines[i], "}"), `,"at":`)
		if got != begin+want {
			t.Errorf("%s\nand not\n%s%s", got, begin, want)
		}
	}
}

func TestRequestSkipsLongQueue(t *testing.T) {
	end := time.Now().Add(10 * queueTime)
	ask, nextAsk = 1, end
	defer func() { ask, nextAsk = 0, time.Time{} }()
	if waitForTurn(); nextAsk != end {
		t.Error("the queue has grown")
	}
}
