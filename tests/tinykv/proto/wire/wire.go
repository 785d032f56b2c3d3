// Package wire implements a subset of the protobuf wire format.
package wire

import "encoding/binary"

// Number appends a varint field, unless its value is 0.
func Number(to []byte, field int, value uint64) []byte {
	if value == 0 {
		return to
	}
	return varint(varint(to, uint64(field)<<3), value)
}

// Bytes appends a length-delimited field, unless it is empty.
func Bytes(to []byte, field int, value []byte) []byte {
	if len(value) == 0 {
		return to
	}
	return append(varint(varint(to, uint64(field)<<3|2), uint64(len(value))), value...)
}

func varint(to []byte, value uint64) []byte {
	buffer := make([]byte, binary.MaxVarintLen64)
	return append(to, buffer[:binary.PutUvarint(buffer, value)]...)
}

// Fields decodes a message and calls "each" with every field's ID and its varint or bytes value.
func Fields(data []byte, each func(field int, number uint64, bytes []byte)) {
	for len(data) > 0 {
		key, used := binary.Uvarint(data)
		number, more := binary.Uvarint(data[used:])
		var bytes []byte
		if data = data[used+more:]; key&7 == 2 {
			bytes, data = data[:number], data[number:]
		}
		each(int(key>>3), number, bytes)
	}
}
