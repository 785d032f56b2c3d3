// Package protowire decodes the protobuf wire format without a schema.
package protowire

import "encoding/binary"

// A Field is a field in the protobuf wire format.
type Field struct {
	Number int
	Value  uint64
	Bytes  []byte
}

// Fields holds the fields of a message in their encoded order.
type Fields []Field

// Decode decodes a protobuf message. It stops at the first malformed or unsupported field.
func Decode(data []byte) Fields {
	return appendFields(make(Fields, 0, 4), data)
}

// appendFields decodes data and appends its fields to all. Passing the slice in lets the
// caller allocate it on the stack.
func appendFields(all Fields, data []byte) Fields {
	for len(data) > 0 {
		key, used := binary.Uvarint(data)
		if used <= 0 {
			return all
		}
		value, more := binary.Uvarint(data[used:])
		if more <= 0 {
			return all
		}
		data = data[used+more:]
		field := Field{Number: int(key >> 3), Value: value}
		switch key & 7 {
		case 0:
		case 2:
			if value > uint64(len(data)) {
				return all
			}
			field.Bytes, data = data[:value], data[value:]
		default:
			return all
		}
		all = append(all, field)
	}
	return all
}

// Get returns the first field with this number, or the zero value.
func (f Fields) Get(number int) Field {
	for _, field := range f {
		if field.Number == number {
			return field
		}
	}
	return Field{}
}
