package instrument

import "testing"

func TestEntriesFieldMustBeSlice(t *testing.T) {
	if entriesField.MatchString("type RaftLog struct {\n\tentries map[uint64]pb.Entry\n}") {
		t.Error("a map was mistaken for the course's entries slice")
	}
}
