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
)

// solutions lists the solution directories in the project's test lab.
var solutions = []string{"mutex", "modules", "condition"}

// testLabDir is the directory of the project's test lab.
var testLabDir = filepath.Join("..", "..", "..", "..", "tests", "lab")

// courseFiles lists the files that all solutions share. They are checked in only in the directory
// of the "mutex" solution.
var courseFiles = []string{"config.go", "persister.go", "test_test.go"}

// solutionDir returns the directory of a solution, copying it if the shared files must be added.
func solutionDir(t *testing.T, name string) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join(testLabDir, name))
	if err != nil {
		t.Fatal(err)
	}
	if name == "mutex" {
		return dir
	}
	dest := filepath.Join(buildCache.dir, "lab")
	copied := filepath.Join(dest, name)
	if _, err := os.Stat(copied); err != nil {
		copyLab(t, name, dest, returnTextUnchanged)
		copyFile(t, filepath.Join(testLabDir, "go.mod"), filepath.Join(dest, "go.mod"),
			returnTextUnchanged)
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
	if err := buildLab(dir, file); err != nil {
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

// copyLab copies a solution and labrpc, passing the contents of each file through change.
func copyLab(t *testing.T, name string, dest string, change func(path, text string) string) {
	t.Helper()
	for _, dir := range []string{name, "labrpc"} {
		entries, err := os.ReadDir(filepath.Join(testLabDir, dir))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Join(dest, dir), 0777); err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			copyFile(t, filepath.Join(testLabDir, dir, entry.Name()),
				filepath.Join(dest, dir, entry.Name()), change)
		}
	}
	for _, file := range courseFiles {
		copyFile(t, filepath.Join(testLabDir, "mutex", file), filepath.Join(dest, name, file),
			change)
	}
}

func copyFile(t *testing.T, from, to string, change func(path, text string) string) {
	t.Helper()
	text, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, []byte(change(to, string(text))), 0666)
	}
	if err != nil {
		t.Fatal(err)
	}
}
