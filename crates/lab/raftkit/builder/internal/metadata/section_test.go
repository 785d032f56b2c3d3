package metadata

import (
	"reflect"
	"testing"
)

func TestCustomSectionEncodesLengthAsLEB128(t *testing.T) {
	section := encodeCustomSection("ab", make([]byte, 200))
	// The length 203 is encoded as 0x4b|0x80, 1.
	if want := []byte{0, 0xcb, 1, 2, 'a', 'b', 0}; !reflect.DeepEqual(section[:7], want) {
		t.Errorf("%v", section[:7])
	}
}
