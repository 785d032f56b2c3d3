package badger

import (
	"bytes"
	"encoding/binary"
	"math"
	"raftkit"
)

type Entry struct {
	Key, Value, UserMeta []byte
	isDeleted            bool
}

// A Txn reads the database as it was at its start, and its own writes.
type Txn struct {
	db        *DB
	rows      *row
	version   uint64
	canUpdate bool
	isDone    bool
	iterators int
	reads     map[string]bool   // the keys that must not change until it commits
	pending   map[string]*Entry // what it writes
}

func (db *DB) NewTransaction(update bool) *Txn {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	txn := &Txn{db: db, rows: db.rows, version: db.version, canUpdate: update}
	if update {
		txn.reads, txn.pending = map[string]bool{}, map[string]*Entry{}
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
	if txn.canUpdate && txn.pending[string(key)] == nil {
		txn.reads[string(key)] = true
	}
	if found := txn.rows.get(key); found != nil {
		return &Item{found}, nil
	}
	return nil, ErrKeyNotFound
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
	txn.pending[string(entry.Key)] = entry
	txn.rows = entry.write(txn.rows, txn.version)
	return nil
}

// write gives a tree with this entry. The entry may change later.
func (e *Entry) write(rows *row, version uint64) *row {
	if e.isDeleted {
		return rows.without(e.Key)
	}
	return rows.with(newRow(copyOf(e.Key), copyOf(e.Value), copyOf(e.UserMeta), version))
}

// Commit also changes the keys of the entries, as badger does: who writes the same entries again
// writes other keys.
func (txn *Txn) Commit() error {
	if txn.isDone {
		return ErrDiscardedTxn
	}
	defer txn.Discard()
	if len(txn.pending) == 0 {
		return nil
	}
	db := txn.db
	raftkit.WriteToDisk(txn.isNew())
	raftkit.NeedsPower(db)
	db.mutex.Lock()
	defer db.mutex.Unlock()
	for key := range txn.reads {
		if db.commits[key] > txn.version {
			return ErrConflict
		}
	}
	db.version++
	changed := txn.changes()
	for key, entry := range txn.pending {
		db.commits[key] = db.version
		db.rows = entry.write(db.rows, db.version)
		entry.Key = binary.BigEndian.AppendUint64(copyOf(entry.Key), math.MaxUint64-db.version)
	}
	raftkit.RowsChange(db, changed)
	raftkit.Commits(db, changed)
	return nil
}

// isNew tells whether any row changes.
func (txn *Txn) isNew() bool {
	for key, entry := range txn.pending {
		if entry.changes(txn.db.rows.get([]byte(key))) {
			return true
		}
	}
	return false
}

// changes gives the rows that change. Only a deleted one has nil as its value.
func (txn *Txn) changes() (rows []raftkit.Row) {
	for key, entry := range txn.pending {
		if entry.changes(txn.db.rows.get([]byte(key))) {
			row := raftkit.Row{Key: []byte(key), Value: entry.value()}
			if row.Value == nil && !entry.isDeleted {
				row.Value = []byte{}
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func (e *Entry) changes(old *row) bool {
	return e.isDeleted != (old == nil) || old != nil && !bytes.Equal(old.value, e.Value)
}

// value is nil for a deleted row.
func (e *Entry) value() []byte {
	if e.isDeleted {
		return nil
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

func copyOf(bytes []byte) []byte { return append([]byte{}, bytes...) }
