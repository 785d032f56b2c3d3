package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"raftkit/builder/internal/compile"
	"raftkit/builder/internal/labtest"
)

// solutions lists the solution directories in the project's test lab.
var solutions = []string{"mutex", "modules", "condition"}

// solutionDir returns the directory of a solution, copying it if the shared files must be added.
func solutionDir(t *testing.T, name string) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join(labtest.Dir, name))
	if err != nil {
		t.Fatal(err)
	}
	if name == "mutex" {
		return dir
	}
	dest := filepath.Join(buildCache.dir, "lab")
	copied := filepath.Join(dest, name)
	if _, err := os.Stat(copied); err != nil {
		labtest.CopyLab(t, name, dest, labtest.Unchanged)
		labtest.CopyFile(t, filepath.Join(labtest.Dir, "go.mod"), filepath.Join(dest, "go.mod"),
			labtest.Unchanged)
	}
	return copied
}

// buildCache caches the raft.wasm of each directory across tests.
var buildCache = struct {
	sync.Mutex
	dir   string
	files map[string]string
}{files: map[string]string{}}

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "raftkit-test")
	if err != nil {
		panic(err)
	}
	buildCache.dir = dir
	code := m.Run()
	os.RemoveAll(dir)
	os.Exit(code)
}

func buildWasmCached(t *testing.T, dir string) string {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Fatal("Node is required to run WebAssembly")
	}
	buildCache.Lock()
	defer buildCache.Unlock()
	if file := buildCache.files[dir]; file != "" {
		return file
	}
	file := filepath.Join(buildCache.dir, strconv.Itoa(len(buildCache.files))+".wasm")
	if err := compile.BuildLab(dir, file); err != nil {
		t.Fatal(err)
	}
	buildCache.files[dir] = file
	return file
}

// A trace holds the JSON events and the test output of a run.
type trace struct {
	lines  []map[string]interface{}
	output string
	passed bool
}

// runWasm runs the tests that match pattern in virtual time.
func runWasm(t *testing.T, file, pattern string, seed int, settings ...string) trace {
	t.Helper()
	arguments := []string{"testdata/host.mjs", file, pattern, strconv.Itoa(seed)}
	command := exec.Command("node", append(arguments, settings...)...)
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if stderr.Len() > 0 {
		t.Fatal(stderr.String())
	}
	result := trace{passed: err == nil}
	for _, text := range strings.Split(string(output), "\n") {
		line := map[string]interface{}{}
		if !strings.HasPrefix(text, `{"us":`) {
			result.output += text + "\n"
		} else if err := json.Unmarshal([]byte(text), &line); err != nil {
			t.Fatalf("%v in %s", err, text)
		} else {
			result.lines = append(result.lines, line)
		}
	}
	return result
}

// linesWith returns the trace lines that have the named field.
func (tr trace) linesWith(name string) []map[string]interface{} {
	var all []map[string]interface{}
	for _, line := range tr.lines {
		if _, ok := line[name]; ok {
			all = append(all, line)
		}
	}
	return all
}

func intField(t *testing.T, line map[string]interface{}, name string) int {
	t.Helper()
	n, ok := line[name].(float64)
	if !ok {
		t.Fatalf("%s is not a number in %v", name, line)
	}
	return int(n)
}
