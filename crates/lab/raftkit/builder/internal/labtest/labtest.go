// Package labtest has the helpers that the builder's tests share. It is not part of raftkit.go.
package labtest

import (
	"go/token"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"raftkit/builder/internal/source"
)

// Dir is the directory of the project's test lab.
var Dir = func() string {
	_, here, _, _ := runtime.Caller(0)
	return filepath.Join(filepath.Dir(here), "../../../../fixtures/lab")
}()

// courseFiles lists the files that all solutions share. They are checked in only in the directory
// of the "mutex" solution.
var courseFiles = []string{"config.go", "persister.go", "test_test.go"}

// CopyLab copies a solution and labrpc, passing the contents of each file through change.
func CopyLab(t *testing.T, name string, dest string, change func(path, text string) string) {
	t.Helper()
	for _, dir := range []string{name, "labrpc"} {
		entries, err := os.ReadDir(filepath.Join(Dir, dir))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Join(dest, dir), 0777); err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			CopyFile(t, filepath.Join(Dir, dir, entry.Name()),
				filepath.Join(dest, dir, entry.Name()), change)
		}
	}
	for _, file := range courseFiles {
		CopyFile(t, filepath.Join(Dir, "mutex", file), filepath.Join(dest, name, file),
			change)
	}
}

// CopyFile copies a file, passing its contents through change.
func CopyFile(t *testing.T, from, to string, change func(path, text string) string) {
	t.Helper()
	text, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, []byte(change(to, string(text))), 0666)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Unchanged is a change for CopyLab and CopyFile that does nothing.
func Unchanged(_, text string) string { return text }

// EvalSymlinks resolves a path in the same way as the go command.
func EvalSymlinks(t *testing.T, path string) string {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// ParseSource parses text as a file with this name.
func ParseSource(t *testing.T, name, text string) *source.File {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0666); err != nil {
		t.Fatal(err)
	}
	file, err := source.ParseFile(token.NewFileSet(), path)
	if err != nil {
		t.Fatal(err)
	}
	return file
}
