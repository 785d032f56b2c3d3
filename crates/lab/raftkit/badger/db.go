// Package badger implements the subset of the Badger API that TinyKV uses, on an in-memory sorted
// map.
//
// A database lasts as long as the program. Reopening its directory restores all committed data.
package badger

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"raftkit/badger/options"
	"raftkit/hooks/tinykv"
	"sync"
)

var (
	ErrKeyNotFound  = errors.New("Key not found")
	ErrConflict     = errors.New("Transaction Conflict. Please retry")
	ErrReadOnlyTxn  = errors.New("No sets or deletes are allowed in a read-only transaction")
	ErrDiscardedTxn = errors.New("This transaction has been discarded. Create a new one")
	ErrEmptyKey     = errors.New("Key cannot be empty")
)

// Options mirrors Badger's options so that code that sets them compiles. Only Dir has an effect.
type Options struct {
	Dir, ValueDir                                string
	SyncWrites, DoNotCompact, ReadOnly, Truncate bool
	MaxTableSize, MaxCacheSize, LevelOneSize     int64
	ValueLogFileSize                             int64
	ValueLogMaxEntries                           uint32
	ValueThreshold, ValueLogMaxNumFiles          int
	NumMemtables, NumCompactors                  int
	NumLevelZeroTables, NumLevelZeroTablesStall  int
	MaxSubCompaction                             int
	TableBuilderOptions                          options.TableBuilderOptions
}

var DefaultOptions = Options{ValueThreshold: 32}

type DB struct {
	mutex sync.Mutex
	rows  *row
	// version is the number of commits so far.
	version uint64
	// commits maps each key to the version of its last write, for conflict detection. It is cleared
	// when no read-write transaction is open.
	commits  map[string]uint64
	updaters int
}

var (
	openMutex sync.Mutex
	databases = map[string]*DB{}
)

func Open(options Options) (*DB, error) {
	openMutex.Lock()
	defer openMutex.Unlock()
	if _, err := os.Stat(options.Dir); err != nil {
		// Removing the directory deletes the database.
		delete(databases, options.Dir)
		if err := os.MkdirAll(options.Dir, os.ModePerm); err != nil {
			return nil, err
		}
	}
	if databases[options.Dir] == nil {
		databases[options.Dir] = &DB{commits: map[string]uint64{}}
	}
	return databases[options.Dir], nil
}

func (db *DB) Close() error { return nil }

// Size returns the sizes of the tables and of the value log, in bytes. The value log size is always
// 0.
func (db *DB) Size() (tables, values int64) {
	db.mutex.Lock()
	all := cursor{}
	all.seek(db.rows, nil)
	db.mutex.Unlock()
	for r := all.next(); r != nil; r = all.next() {
		tables += int64(len(r.key) + len(r.value))
	}
	return tables, 0
}

func (db *DB) View(read func(*Txn) error) error {
	txn := db.NewTransaction(false)
	defer txn.Discard()
	return read(txn)
}

func (db *DB) Update(change func(*Txn) error) error {
	txn := db.NewTransaction(true)
	defer txn.Discard()
	if err := change(txn); err != nil {
		return err
	}
	return txn.Commit()
}

// IngestExternalFiles adds the rows written by a table.Builder, and returns the number of files.
func (db *DB) IngestExternalFiles(files []*os.File) (int, error) {
	var rows []*row
	for _, file := range files {
		data, err := io.ReadAll(file)
		if err != nil {
			return 0, err
		}
		for len(data) > 0 {
			var parts [2][]byte
			for i := range parts {
				size, used := binary.Uvarint(data)
				if used <= 0 || uint64(len(data)-used) < size {
					return 0, io.ErrUnexpectedEOF
				}
				parts[i], data = data[used:used+int(size)], data[used+int(size):]
			}
			rows = append(rows, newRow(parts[0], parts[1], nil, 0))
		}
	}
	tinykv.SimulateDiskWrite(true)
	tinykv.ExitIfPoweredOff(db)
	db.mutex.Lock()
	defer db.mutex.Unlock()
	db.version++
	for _, added := range rows {
		added.version = db.version
		db.rows = db.rows.withRow(added)
	}
	return len(files), nil
}

// RaftkitDigest returns the digest of the rows in [from, to), for the trace.
func (db *DB) RaftkitDigest(from, to []byte) tinykv.Digest {
	return db.rows.digestBefore(to).Minus(db.rows.digestBefore(from))
}
