package tinykv

import (
	"bytes"
	"strings"
	"testing"

	"raftkit/internal/host"
)

func TestScanIsTracedOnlyIfValueIsMissing(t *testing.T) {
	put := func(key, value string) PendingStoreRequest {
		return StoreRequestStarted("Put", "default", []byte(key), []byte(value))
	}
	traceScan := func(ends func([][]byte), values string) string {
		host.Lines = nil
		ends(bytes.Fields([]byte(values)))
		return strings.Join(host.Lines, "")
	}
	for _, key := range []string{"a", "b", "c", "d", "e", "z"} {
		StoreRequestFinished(put(key, strings.ToUpper(key)))
	}
	StoreRequestFinished(StoreRequestStarted("Delete", "default", []byte("b")))
	StoreRequestFinished(StoreRequestStarted("Put", "lock", []byte("f"), []byte("F")))
	one, other := put("g", "1"), put("g", "2")
	StoreRequestFinished(other)
	StoreRequestFinished(one)
	open := put("c", "new")
	ends := ScanStarted([]byte("a"), []byte("z"))
	StoreRequestFinished(put("d", "new"))
	if lines := traceScan(ends, "A C D E 1"); lines != "" {
		t.Errorf("a valid scan should not be traced: %s", lines)
	}
	if lines := traceScan(ends, "A C D 1"); !strings.Contains(lines, `"call":"Scan","key":"e"`) {
		t.Errorf("missing key was not traced: %s", lines)
	}
	StoreRequestFinished(open)
}
