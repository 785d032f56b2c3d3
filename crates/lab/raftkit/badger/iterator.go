package badger

import (
	"bytes"
	"fmt"
)

type IteratorOptions struct {
	Reverse          bool
	AllVersions      bool // The map has only the newest ones.
	StartKey, EndKey []byte
}

var DefaultIteratorOptions IteratorOptions

// An Iterator shows the rows that the transaction saw when the iterator was made.
type Iterator struct {
	txn    *Txn
	rows   *row
	cursor cursor
	item   Item
}

func (txn *Txn) NewIterator(options IteratorOptions) *Iterator {
	txn.iterators++
	return &Iterator{txn: txn, rows: txn.view(), cursor: cursor{isReverse: options.Reverse}}
}

func (it *Iterator) Close() { it.txn.iterators-- }

func (it *Iterator) Rewind() { it.Seek(nil) }

func (it *Iterator) Seek(key []byte) {
	it.cursor.seek(it.rows, key)
	it.Next()
}

func (it *Iterator) Next() {
	it.item.row = it.cursor.next()
	// Badger's own keys begin like this, so its iterators skip them.
	for it.Valid() && it.item.row.key[0] == '!' {
		it.item.row = it.cursor.next()
	}
}

func (it *Iterator) Valid() bool { return it.item.row != nil }

func (it *Iterator) ValidForPrefix(prefix []byte) bool {
	return it.Valid() && bytes.HasPrefix(it.item.row.key, prefix)
}

// Item is the same for each row, and nil at the end. So code that keeps it is wrong here, too.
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
