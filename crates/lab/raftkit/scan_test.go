package raftkit

import (
	"bytes"
	"strings"
	"testing"
)

func TestScanIsTracedOnlyIfValueIsMissing(t *testing.T) {
	put := func(key, value string) Question {
		return StoreAsked("Put", "default", []byte(key), []byte(value))
	}
	told := func(ends func([][]byte), values string) string {
		hostLines = nil
		ends(bytes.Fields([]byte(values)))
		return strings.Join(hostLines, "")
	}
	for _, key := range []string{"a", "b", "c", "d", "e", "z"} {
		StoreAnswered(put(key, strings.ToUpper(key)))
	}
	StoreAnswered(StoreAsked("Delete", "default", []byte("b")))
	StoreAnswered(StoreAsked("Put", "lock", []byte("f"), []byte("F")))
	one, other := put("g", "1"), put("g", "2")
	StoreAnswered(other)
	StoreAnswered(one)
	open := put("c", "new")
	ends := ScanBegins([]byte("a"), []byte("z"))
	StoreAnswered(put("d", "new"))
	if lines := told(ends, "A C D E 1"); lines != "" {
		t.Errorf("a scan that can be right is told: %s", lines)
	}
	if lines := told(ends, "A C D 1"); !strings.Contains(lines, `"call":"Scan","key":"e"`) {
		t.Errorf("the missing key is not told: %s", lines)
	}
	StoreAnswered(open)
}
