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

// ourLab is the directory of the project's test lab.
var ourLab = filepath.Join("..", "..", "..", "..", "tests", "lab")

// filesOfCourse lists the files that all solutions share. They are checked in only under mutex.
var filesOfCourse = []string{"config.go", "persister.go", "test_test.go"}

// labFolder returns the directory of a solution, copying it if the shared files must be added.
func labFolder(t *testing.T, name string) string {
	t.Helper()
	folder, err := filepath.Abs(filepath.Join(ourLab, name))
	if err != nil {
		t.Fatal(err)
	}
	if name == "mutex" {
		return folder
	}
	into := filepath.Join(built.folder, "lab")
	copied := filepath.Join(into, name)
	if _, err := os.Stat(copied); err != nil {
		copyLab(t, name, into, unchanged)
		copyFile(t, filepath.Join(ourLab, "go.mod"), filepath.Join(into, "go.mod"), unchanged)
	}
	return copied
}

// built caches the raft.wasm of each directory across tests.
var built = struct {
	sync.Mutex
	folder string
	files  map[string]string
}{files: map[string]string{}}

func TestMain(m *testing.M) {
	folder, err := os.MkdirTemp("", "raftkit-test")
	if err != nil {
		panic(err)
	}
	built.folder = folder
	code := m.Run()
	os.RemoveAll(folder)
	os.Exit(code)
}

func buildOnce(t *testing.T, folder string) string {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("Node is needed to run WebAssembly")
	}
	built.Lock()
	defer built.Unlock()
	if file := built.files[folder]; file != "" {
		return file
	}
	file := filepath.Join(built.folder, strconv.Itoa(len(built.files))+".wasm")
	if err := build(folder, file); err != nil {
		t.Fatal(err)
	}
	built.files[folder] = file
	return file
}

// A trace holds the JSON events and the test output of a run.
type trace struct {
	lines  []map[string]interface{}
	output string
	passed bool
}

// run runs the tests that match pattern in virtual time.
func run(t *testing.T, file, pattern string, seed int, settings ...string) trace {
	t.Helper()
	arguments := []string{"testdata/host.mjs", file, pattern, strconv.Itoa(seed)}
	command := exec.Command("node", append(arguments, settings...)...)
	var problem strings.Builder
	command.Stderr = &problem
	output, err := command.Output()
	if problem.Len() > 0 {
		t.Fatal(problem.String())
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

// with returns the lines that have the named field.
func (tr trace) with(name string) []map[string]interface{} {
	var all []map[string]interface{}
	for _, line := range tr.lines {
		if _, ok := line[name]; ok {
			all = append(all, line)
		}
	}
	return all
}

func number(t *testing.T, line map[string]interface{}, name string) int {
	t.Helper()
	n, ok := line[name].(float64)
	if !ok {
		t.Fatalf("%s is no number in %v", name, line)
	}
	return int(n)
}

// copyLab copies a solution and labrpc, passing the contents of each file through change.
func copyLab(t *testing.T, name string, into string, change func(path, text string) string) {
	t.Helper()
	for _, folder := range []string{name, "labrpc"} {
		entries, err := os.ReadDir(filepath.Join(ourLab, folder))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Join(into, folder), 0777); err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			copyFile(t, filepath.Join(ourLab, folder, entry.Name()),
				filepath.Join(into, folder, entry.Name()), change)
		}
	}
	for _, file := range filesOfCourse {
		copyFile(t, filepath.Join(ourLab, "mutex", file), filepath.Join(into, name, file), change)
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
