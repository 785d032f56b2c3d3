// Package table writes rows to a file, for IngestExternalFiles.
package table

import (
	"encoding/binary"
	"os"
	"raftkit/badger/options"
	"raftkit/badger/y"
)

// A Builder writes length-prefixed keys and values.
type Builder struct {
	file *os.File
	data []byte
}

func NewExternalTableBuilder(file *os.File, limiter any, _ options.TableBuilderOptions) *Builder {
	return &Builder{file: file}
}

func (b *Builder) Add(key []byte, value y.ValueStruct) error {
	for _, part := range [][]byte{key, value.Value} {
		b.data = binary.AppendUvarint(b.data, uint64(len(part)))
		b.data = append(b.data, part...)
	}
	return nil
}

func (b *Builder) Empty() bool { return len(b.data) == 0 }

func (b *Builder) EstimateSize() int { return len(b.data) }

func (b *Builder) Finish() error {
	_, err := b.file.Write(b.data)
	return err
}

func (b *Builder) Close() {}
