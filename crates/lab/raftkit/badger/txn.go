package badger

import (
	"bytes"
	"encoding/binary"
	"math"
	"raftkit/hooks/tinykv"
	"slices"
)

type Entry struct {
	Key, Value, UserMeta []byte
	isDeleted            bool
}

// A Txn reads a snapshot of the database taken at its start, plus its own writes.
type Txn struct {
	db        *DB
	rows      *row
	version   uint64
	canUpdate bool
	isDone    bool
	iterators int
	reads     []string // the keys to check for conflicts on commit
	writes    []*Entry // oldest first
	// merged is the number of pending writes that have been applied to rows. Writes are applied
	// lazily, because most transactions never read their own writes.
	merged int
}

func (db *DB) NewTransaction(update bool) *Txn {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	txn := &Txn{db: db, rows: db.rows, version: db.version, canUpdate: update}
	if update {
		db.updaters++
	}
	return txn
}

func (txn *Txn) Get(key []byte) (*Item, error) {
	if len(key) == 0 {
		return nil, ErrEmptyKey
	}
	if txn.isDone {
		return nil, ErrDiscardedTxn
	}
	hasKey := func(entry *Entry) bool { return bytes.Equal(entry.Key, key) }
	if txn.canUpdate && !slices.ContainsFunc(txn.writes, hasKey) {
		txn.reads = append(txn.reads, string(key))
	}
	if found := txn.currentRows().get(key); found != nil {
		return &Item{found}, nil
	}
	return nil, ErrKeyNotFound
}

// currentRows returns the transaction's snapshot with its pending writes applied.
func (txn *Txn) currentRows() *row {
	for ; txn.merged < len(txn.writes); txn.merged++ {
		txn.rows = txn.writes[txn.merged].applyTo(txn.rows, txn.version)
	}
	return txn.rows
}

func (txn *Txn) Set(key, value []byte) error {
	return txn.SetEntry(&Entry{Key: key, Value: value})
}

func (txn *Txn) SetWithMeta(key, value []byte, meta byte) error {
	return txn.SetEntry(&Entry{Key: key, Value: value, UserMeta: []byte{meta}})
}

func (txn *Txn) SetWithMetaSlice(key, value, meta []byte) error {
	return txn.SetEntry(&Entry{Key: key, Value: value, UserMeta: meta})
}

func (txn *Txn) Delete(key []byte) error {
	return txn.SetEntry(&Entry{Key: key, isDeleted: true})
}

func (txn *Txn) SetEntry(entry *Entry) error {
	switch {
	case !txn.canUpdate:
		return ErrReadOnlyTxn
	case txn.isDone:
		return ErrDiscardedTxn
	case len(entry.Key) == 0:
		return ErrEmptyKey
	}
	txn.writes = append(txn.writes, entry)
	return nil
}

// applyTo returns a tree with the entry applied. It copies the data, because the entry may change
// later.
func (e *Entry) applyTo(rows *row, version uint64) *row {
	if e.isDeleted {
		return rows.withoutKey(e.Key)
	}
	return rows.withRow(newRow(cloneBytes(e.Key), cloneBytes(e.Value), cloneBytes(e.UserMeta),
		version))
}

// Commit applies the transaction's writes. Like Badger, it appends a version to each entry's key,
// so a caller that commits the same entries again writes different keys.
func (txn *Txn) Commit() error {
	if txn.isDone {
		return ErrDiscardedTxn
	}
	defer txn.Discard()
	if len(txn.writes) == 0 {
		return nil
	}
	db, writes := txn.db, dedupWrites(txn.writes)
	txn.writes = nil
	tinykv.SimulateDiskWrite(slices.ContainsFunc(writes, db.isChangedBy))
	tinykv.ExitIfPoweredOff(db)
	db.mutex.Lock()
	defer db.mutex.Unlock()
	for _, key := range txn.reads {
		if db.commits[key] > txn.version {
			return ErrConflict
		}
	}
	db.version++
	changed := make([]tinykv.Row, 0, len(writes))
	for _, entry := range writes {
		if db.isChangedBy(entry) {
			changed = append(changed, tinykv.Row{Key: entry.Key, Value: entry.value()})
		}
		if db.updaters > 1 {
			db.commits[string(entry.Key)] = db.version
		}
		db.rows = entry.applyTo(db.rows, db.version)
		entry.Key = binary.BigEndian.AppendUint64(slices.Clip(entry.Key), math.MaxUint64-db.version)
	}
	tinykv.RowsCommitted(db, changed)
	return nil
}

// dedupWrites keeps only the last write to each key, sorted by key.
func dedupWrites(writes []*Entry) []*Entry {
	slices.Reverse(writes)
	slices.SortStableFunc(writes, func(a, b *Entry) int { return bytes.Compare(a.Key, b.Key) })
	return slices.CompactFunc(writes, func(a, b *Entry) bool { return bytes.Equal(a.Key, b.Key) })
}

func (db *DB) isChangedBy(e *Entry) bool {
	old := db.rows.get(e.Key)
	return e.isDeleted != (old == nil) || old != nil && !bytes.Equal(old.value, e.Value)
}

// value returns the entry's value, which is nil only for a deletion.
func (e *Entry) value() []byte {
	if e.Value == nil && !e.isDeleted {
		return []byte{}
	}
	return e.Value
}

func (txn *Txn) Discard() {
	if txn.isDone {
		return
	}
	if txn.iterators > 0 {
		panic("Unclosed iterator at time of Txn.Discard.")
	}
	txn.isDone = true
	if txn.canUpdate {
		txn.db.mutex.Lock()
		defer txn.db.mutex.Unlock()
		if txn.db.updaters--; txn.db.updaters == 0 {
			clear(txn.db.commits)
		}
	}
}

func cloneBytes(bytes []byte) []byte { return append([]byte{}, bytes...) }
