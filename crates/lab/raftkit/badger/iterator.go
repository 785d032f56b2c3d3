package badger

import (
	"bytes"
	"fmt"
)

type IteratorOptions struct {
	Reverse          bool
	AllVersions      bool // ignored: only the latest version is kept
	StartKey, EndKey []byte
}

var DefaultIteratorOptions IteratorOptions

// An Iterator iterates over the transaction's view at the time the iterator was created.
type Iterator struct {
	txn    *Txn
	rows   *row
	cursor cursor
	item   Item
}

func (txn *Txn) NewIterator(options IteratorOptions) *Iterator {
	txn.iterators++
	return &Iterator{txn: txn, rows: txn.currentRows(), cursor: cursor{isReverse: options.Reverse}}
}

func (it *Iterator) Close() { it.txn.iterators-- }

func (it *Iterator) Rewind() { it.Seek(nil) }

func (it *Iterator) Seek(key []byte) {
	it.cursor.seek(it.rows, key)
	it.Next()
}

func (it *Iterator) Next() {
	it.item.row = it.cursor.next()
	// Badger's internal keys have this prefix, and its iterators skip them.
	for it.Valid() && it.item.row.key[0] == '!' {
		it.item.row = it.cursor.next()
	}
}

func (it *Iterator) Valid() bool { return it.item.row != nil }

func (it *Iterator) ValidForPrefix(prefix []byte) bool {
	return it.Valid() && bytes.HasPrefix(it.item.row.key, prefix)
}

// Item returns the current item, or nil at the end. As in Badger, the item is reused, so callers
// must not retain it across calls to Next.
func (it *Iterator) Item() *Item {
	if it.txn.canUpdate {
		it.txn.reads = append(it.txn.reads, string(it.item.row.key))
	}
	if !it.Valid() {
		return nil
	}
	return &it.item
}

type Item struct{ row *row }

func (i *Item) String() string { return fmt.Sprintf("key=%q, version=%d", i.Key(), i.Version()) }

func (i *Item) Key() []byte              { return i.row.key }
func (i *Item) KeyCopy(to []byte) []byte { return append(to[:0], i.row.key...) }
func (i *Item) Version() uint64          { return i.row.version }
func (i *Item) UserMeta() []byte         { return i.row.userMeta }

func (i *Item) Value() ([]byte, error)              { return i.row.value, nil }
func (i *Item) ValueCopy(to []byte) ([]byte, error) { return append(to[:0], i.row.value...), nil }
func (i *Item) ValueSize() int                      { return len(i.row.value) }

func (i *Item) IsEmpty() bool        { return len(i.row.value) == 0 }
func (i *Item) IsDeleted() bool      { return false }
func (i *Item) EstimatedSize() int64 { return int64(len(i.row.key) + len(i.row.value)) }
