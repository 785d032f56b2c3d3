// Package engine_util writes to the two databases of a store.
package engine_util

import "github.com/Connor1996/badger"

// Engines holds a store's databases: Kv for the data and Raft for the logs.
type Engines struct{ Kv, Raft *badger.DB }

// A WriteBatch is written atomically. An empty value deletes its key.
type WriteBatch struct{ entries []*badger.Entry }

func KeyWithCF(cf string, key []byte) []byte { return append([]byte(cf+"_"), key...) }

func (wb *WriteBatch) SetCF(cf string, key, value []byte) {
	wb.entries = append(wb.entries, &badger.Entry{Key: KeyWithCF(cf, key), Value: value})
}

func (wb *WriteBatch) SetMeta(key []byte, value interface{ Marshal() ([]byte, error) }) error {
	data, err := value.Marshal()
	wb.entries = append(wb.entries, &badger.Entry{Key: key, Value: data})
	return err
}

func (wb *WriteBatch) DeleteMeta(key []byte) {
	wb.entries = append(wb.entries, &badger.Entry{Key: key})
}

func (wb *WriteBatch) WriteToDB(db *badger.DB) error {
	if len(wb.entries) == 0 {
		return nil
	}
	return db.Update(func(txn *badger.Txn) error {
		for _, entry := range wb.entries {
			write := txn.SetEntry
			if len(entry.Value) == 0 {
				write = func(entry *badger.Entry) error { return txn.Delete(entry.Key) }
			}
			if err := write(entry); err != nil {
				return err
			}
		}
		return nil
	})
}
