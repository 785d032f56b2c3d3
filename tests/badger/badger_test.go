// Package compare runs the same operations on Badger and on raftkit's in-memory replacement.
package compare

import (
	"bytes"
	"fmt"
	"math/rand"
	"os"
	"testing"

	badger "github.com/Connor1996/badger"
	realtable "github.com/Connor1996/badger/table"
	realy "github.com/Connor1996/badger/y"

	kit "raftkit/badger"
	"raftkit/badger/table"
	"raftkit/badger/y"
)

// A transaction on either database. Each method returns its result as a string for comparison.
type transaction interface {
	get(key []byte) string
	set(key, value []byte) string
	remove(key []byte) string
	scan(reverse bool, from []byte, limit int) string
	commit() string
	discard()
}

const maxTransactions = 4

func TestInMemoryStoreMatchesBadger(t *testing.T) {
	for seed := int64(1); seed <= 4; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { compareStores(t, rand.New(rand.NewSource(seed))) })
	}
}

func compareStores(t *testing.T, random *rand.Rand) {
	real, fake := openReal(t), openKit(t)
	defer real.Close()
	var open [][2]transaction
	both := func(at int, operation string, act func(transaction) string) {
		want, got := act(open[at][0]), act(open[at][1])
		if want != got {
			t.Fatalf("transaction %d, %s: got %s, want %s", at, operation, got, want)
		}
	}
	for step := 0; step < 2_000; step++ {
		if len(open) == 0 || len(open) < maxTransactions && random.Intn(10) == 0 {
			update := random.Intn(4) > 0
			open = append(open, [2]transaction{realTxn{real.NewTransaction(update)},
				kitTxn{fake.NewTransaction(update)}})
		}
		at, key, value := random.Intn(len(open)), randomKey(random), randomKey(random)
		switch random.Intn(12) {
		case 0, 1, 2:
			both(at, fmt.Sprintf("get %q", key), func(txn transaction) string { return txn.get(key) })
		case 3, 4, 5, 6:
			both(at, fmt.Sprintf("set %q", key), func(txn transaction) string {
				return txn.set(bytes.Clone(key), bytes.Clone(value))
			})
		case 7, 8:
			both(at, fmt.Sprintf("delete %q", key), func(txn transaction) string { return txn.remove(key) })
		case 9:
			reverse, limit := random.Intn(3) == 0, random.Intn(30)
			both(at, fmt.Sprintf("scan from %q, reverse %t", key, reverse), func(txn transaction) string {
				return txn.scan(reverse, key, limit)
			})
		case 10:
			if random.Intn(2) == 0 {
				both(at, "commit", transaction.commit)
			}
			open[at][0].discard()
			open[at][1].discard()
			both(at, "get after discard", func(txn transaction) string { return txn.get([]byte("a")) })
			open = append(open[:at], open[at+1:]...)
		case 11:
			if random.Intn(20) == 0 {
				ingestIntoBoth(t, real, fake, random)
			}
		}
	}
	for _, txns := range open {
		txns[0].discard()
		txns[1].discard()
	}
}

// randomKey returns a short key, so that keys collide. Some are empty or internal to Badger.
func randomKey(random *rand.Rand) []byte {
	key := make([]byte, random.Intn(4))
	for i := range key {
		key[i] = "!abcd\x00\xff_"[random.Intn(8)]
	}
	return key
}

// ingestIntoBoth adds a file with the same rows to both databases.
func ingestIntoBoth(t *testing.T, real *badger.DB, fake *kit.DB, random *rand.Rand) {
	files := [2]*os.File{}
	for i := range files {
		file, err := os.CreateTemp(t.TempDir(), "rows")
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		files[i] = file
	}
	options := badger.DefaultOptions.TableBuilderOptions
	first := realtable.NewExternalTableBuilder(files[0], nil, options)
	second := table.NewExternalTableBuilder(files[1], nil, kit.DefaultOptions.TableBuilderOptions)
	for i := 0; i < 5; i++ {
		key, value := []byte{'b', byte('a' + i), 'c'}, randomKey(random)
		requireNoError(t, first.Add(key, realy.ValueStruct{Value: value}))
		requireNoError(t, second.Add(key, y.ValueStruct{Value: value}))
	}
	requireNoError(t, first.Finish())
	requireNoError(t, second.Finish())
	for _, file := range files {
		_, err := file.Seek(0, 0)
		requireNoError(t, err)
	}
	count, err := real.IngestExternalFiles(files[:1])
	requireNoError(t, err)
	same, err := fake.IngestExternalFiles(files[1:])
	requireNoError(t, err)
	if count != same {
		t.Fatalf("Badger ingested %d files, the kit ingested %d", count, same)
	}
}

func requireNoError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openReal(t *testing.T) *badger.DB {
	options := badger.DefaultOptions
	options.Dir = t.TempDir()
	options.ValueDir = options.Dir
	options.SyncWrites = false
	db, err := badger.Open(options)
	requireNoError(t, err)
	return db
}

func openKit(t *testing.T) *kit.DB {
	options := kit.DefaultOptions
	options.Dir = t.TempDir()
	db, err := kit.Open(options)
	requireNoError(t, err)
	return db
}

// An item is a key-value pair from either database.
type item interface {
	Key() []byte
	ValueCopy([]byte) ([]byte, error)
	Version() uint64
	IsEmpty() bool
	ValueSize() int
}

func formatItem(it item) string {
	value, err := it.ValueCopy(nil)
	return fmt.Sprintf("%q=%q at %d, %t, %d, %v;", it.Key(), value, it.Version(), it.IsEmpty(),
		it.ValueSize(), err)
}

func formatError(err error) string { return fmt.Sprint("error: ", err) }

type realTxn struct{ *badger.Txn }

func (txn realTxn) get(key []byte) string {
	found, err := txn.Get(key)
	if err != nil {
		return formatError(err)
	}
	return formatItem(found)
}

func (txn realTxn) set(key, value []byte) string { return formatError(txn.Set(key, value)) }
func (txn realTxn) remove(key []byte) string     { return formatError(txn.Delete(key)) }
func (txn realTxn) commit() string               { return formatError(txn.Commit()) }
func (txn realTxn) discard()                     { txn.Discard() }

func (txn realTxn) scan(reverse bool, from []byte, limit int) (all string) {
	it := txn.NewIterator(badger.IteratorOptions{Reverse: reverse})
	defer it.Close()
	for it.Seek(from); it.Valid() && limit > 0; it.Next() {
		all += formatItem(it.Item())
		limit--
	}
	return all
}

type kitTxn struct{ *kit.Txn }

func (txn kitTxn) get(key []byte) string {
	found, err := txn.Get(key)
	if err != nil {
		return formatError(err)
	}
	return formatItem(found)
}

func (txn kitTxn) set(key, value []byte) string { return formatError(txn.Set(key, value)) }
func (txn kitTxn) remove(key []byte) string     { return formatError(txn.Delete(key)) }
func (txn kitTxn) commit() string               { return formatError(txn.Commit()) }
func (txn kitTxn) discard()                     { txn.Discard() }

func (txn kitTxn) scan(reverse bool, from []byte, limit int) (all string) {
	it := txn.NewIterator(kit.IteratorOptions{Reverse: reverse})
	defer it.Close()
	for it.Seek(from); it.Valid() && limit > 0; it.Next() {
		all += formatItem(it.Item())
		limit--
	}
	return all
}
