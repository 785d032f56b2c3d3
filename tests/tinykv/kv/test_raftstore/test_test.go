package test_raftstore

import (
	"io/ioutil"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/Connor1996/badger"
	"github.com/Connor1996/badger/table"
	"github.com/Connor1996/badger/y"

	"tinykv/kv/config"
)

func TestPersistPartition2B(t *testing.T) {
	c := NewTestCluster(3, config.NewTestConfig())
	c.Start()
	defer c.Shutdown()
	for round := uint64(1); round <= 3; round++ {
		key := []byte(strconv.Itoa(int(round)))
		c.AddFilter(&PartitionFilter{s1: []uint64{round}, s2: []uint64{round%3 + 1, (round+1)%3 + 1}})
		c.MustPut(key, []byte("a"))
		c.ClearFilters()
		for id := uint64(1); id <= 3; id++ {
			c.StopServer(id)
		}
		for id := uint64(1); id <= 3; id++ {
			c.StartServer(id)
		}
		c.MustGet(key, []byte("a"))
	}
	if values := c.Scan([]byte("1"), []byte("4")); len(values) != 3 {
		t.Fatalf("scan returned %q, want 3 values", values)
	}
}

// TestSnapshotFile2C transfers rows between stores as a TinyKV snapshot does: through a table file
// that is renamed once it is complete.
func TestSnapshotFile2C(t *testing.T) {
	c := NewTestCluster(2, config.NewTestConfig())
	dir, err := ioutil.TempDir("", "snap")
	check(t, err)
	name := filepath.Join(dir, "rows")
	file, err := os.Create(name + ".tmp")
	check(t, err)
	builder := table.NewExternalTableBuilder(file, nil, badger.DefaultOptions.TableBuilderOptions)
	check(t, builder.Add([]byte("moved"), y.ValueStruct{Value: []byte("1")}))
	check(t, builder.Finish())
	check(t, file.Close())
	check(t, os.Rename(name+".tmp", name))
	found, err := ioutil.ReadDir(dir)
	check(t, err)
	if len(found) != 1 || found[0].Name() != "rows" || found[0].Size() == 0 {
		t.Fatalf("wrong files: %v", found)
	}
	file, err = os.Open(name)
	check(t, err)
	_, err = c.engines[2].Kv.IngestExternalFiles([]*os.File{file})
	check(t, err)
	check(t, c.engines[2].Kv.View(func(txn *badger.Txn) error {
		_, err := txn.Get([]byte("moved"))
		return err
	}))
	check(t, os.RemoveAll(dir))
	if _, err := os.Stat(name); !os.IsNotExist(err) {
		t.Fatalf("file still exists after removal: %v", err)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
