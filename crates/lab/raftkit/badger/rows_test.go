package badger

import (
	"math/rand"
	"raftkit/hooks/tinykv"
	"slices"
	"sort"
	"strconv"
	"testing"
)

// collectKeys returns the keys of a tree in iteration order, starting at from.
func collectKeys(r *row, from string, isReverse bool) []string {
	all := cursor{isReverse: isReverse}
	all.seek(r, []byte(from))
	keys := []string{}
	for found := all.next(); found != nil; found = all.next() {
		keys = append(keys, string(found.key))
	}
	return keys
}

// TestRowsMatchSortedMap compares a tree and its snapshots with a map. The package in crates/lab/fixtures/badger
// compares transactions with the real Badger.
func TestRowsMatchSortedMap(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	var rows, snapshot *row
	known, old := map[string]bool{}, []string(nil)
	for step := range 3_000 {
		key := strconv.Itoa(random.Intn(300))
		if random.Intn(3) == 0 {
			rows = rows.withoutKey([]byte(key))
			delete(known, key)
		} else {
			rows = rows.withRow(newRow([]byte(key), []byte(key), nil, 0))
			known[key] = true
		}
		if step%100 > 0 {
			continue
		}
		want := []string{}
		for key := range known {
			want = append(want, key)
		}
		sort.Strings(want)
		if got := collectKeys(rows, "", false); !slices.Equal(got, want) {
			t.Fatalf("step %d: got %v, want %v", step, got, want)
		}
		if got := collectKeys(snapshot, "", false); !slices.Equal(got, old) {
			t.Fatalf("step %d: snapshot changed to %v", step, got)
		}
		at := sort.SearchStrings(want, key)
		var digest tinykv.Digest
		for _, key := range want[:at] {
			digest = digest.Plus(newRow([]byte(key), []byte(key), nil, 0).nodeDigest())
		}
		if got := rows.digestBefore([]byte(key)); got != digest {
			t.Fatalf("before %s: got %v, want %v", key, got, digest)
		}
		if got := collectKeys(rows, key, false); !slices.Equal(got, want[at:]) {
			t.Fatalf("forward scan from %s: got %v", key, got)
		}
		if at < len(want) && want[at] == key {
			at++
		}
		slices.Reverse(want[:at])
		if got := collectKeys(rows, key, true); !slices.Equal(got, want[:at]) {
			t.Fatalf("reverse scan from %s: got %v", key, got)
		}
		snapshot, old = rows, collectKeys(rows, "", false)
	}
}

func TestConcurrentWritesConflict(t *testing.T) {
	options := DefaultOptions
	options.Dir = t.TempDir()
	db, err := Open(options)
	if err != nil {
		t.Fatal(err)
	}
	first, second := db.NewTransaction(true), db.NewTransaction(true)
	for _, txn := range []*Txn{first, second} {
		if _, err := txn.Get([]byte("a")); err != ErrKeyNotFound {
			t.Fatal(err)
		}
		if err := txn.Set([]byte("a"), []byte("1")); err != nil {
			t.Fatal(err)
		}
	}
	if err := first.Commit(); err != nil {
		t.Error(err)
	}
	if err := second.Commit(); err != ErrConflict {
		t.Error(err)
	}
	// Reopening the directory restores the committed data.
	again, _ := Open(options)
	txn := again.NewTransaction(false)
	defer txn.Discard()
	if _, err := txn.Get([]byte("a")); err != nil {
		t.Error(err)
	}
}
