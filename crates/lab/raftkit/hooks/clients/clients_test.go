package clients

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftkit/internal/host"
	"raftkit/internal/trace"
)

// In the labs since 2025, each result includes an error, and each value has a version.
func TestClientVersionsAndErrorsAreTraced(t *testing.T) {
	type errorCode string
	host.Lines = nil
	client, value := new(int), strings.Repeat("a", trace.MaxTextLen+1)
	first := RequestStarted(client, "Put", "a%", value, 3)
	RequestFinished(first, errorCode("OK"))
	second := RequestStarted(client, "Get", "a%")
	RequestFinished(second, value+"\n", 4, errorCode("OK"))
	RequestFinished(RequestStarted(client, "Get", "b"),
		strings.Repeat("b", maxValueSuffixLen+1))
	for i, want := range []string{
		`"call":"Put","key":"a%25","value":"` + value + `","version":3`,
		`"error":"OK"`,
		`"call":"Get","key":"a%25"`,
		fmt.Sprintf(`"after":[%d,%d],"value":"%%0a","version":4,"error":"OK"`, first, trace.MaxTextLen+1),
		`"call":"Get","key":"b"`,
		`"value":null`,
	} {
		begin := fmt.Sprintf(`{"ask":%d,"client":1,`, first+i/2)
		if i%2 == 1 {
			begin = fmt.Sprintf(`{"answer":%d,`, first+i/2)
		}
		got, _, _ := strings.Cut(strings.TrimSuffix(host.Lines[i], "}"), `,"at":`)
		if got != begin+want {
			t.Errorf("got:\n%s\nwant:\n%s%s", got, begin, want)
		}
	}
}

func TestRequestBypassesFullThrottleQueue(t *testing.T) {
	end := time.Now().Add(10 * maxQueueTime)
	RequestInterval, nextRequestTime = 1, end
	defer func() { RequestInterval, nextRequestTime = 0, time.Time{} }()
	if Throttle(); nextRequestTime != end {
		t.Error("request was added to a full queue")
	}
}
