package labtest

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Editions lists the editions of 6.5840 that CopyEdition can assemble.
var Editions = []string{"2025", "2026"}

// portRaft adapts the mutex solution to the packages of these editions.
var portRaft = strings.NewReplacer(
	`"lab/labrpc"`, `"lab/labrpc"; "lab/raftapi"; tester "lab/tester1"`,
	"*Persister", "*tester.Persister",
	") *Raft {", ") raftapi.Raft {",
	"ApplyMsg", "raftapi.ApplyMsg",
	"func Make(", "func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }\n\nfunc Make(",
)

// CopyEdition assembles an edition in dest, and returns its src directory. See the README in
// crates/lab/fixtures/lab-editions.
func CopyEdition(t *testing.T, edition, dest string) string {
	t.Helper()
	src := filepath.Join(EvalSymlinks(t, dest), "src")
	editions := filepath.Join(Dir, "..", "lab-editions")
	copyTree(t, filepath.Join(editions, "shared"), src)
	copyTree(t, filepath.Join(editions, edition), src)
	copyTree(t, filepath.Join(Dir, "labrpc"), filepath.Join(src, "labrpc"))
	CopyFile(t, filepath.Join(Dir, "go.mod"), filepath.Join(src, "go.mod"), Unchanged)
	CopyFile(t, filepath.Join(Dir, "mutex", "raft.go"), filepath.Join(src, "raft1", "raft.go"),
		func(_, text string) string { return portRaft.Replace(text) })
	CopyFile(t, filepath.Join(Dir, "mutex", "persister.go"),
		filepath.Join(src, "tester1", "persister.go"), func(_, text string) string {
			return strings.Replace(text, "package raft", "package tester", 1)
		})
	return src
}

func copyTree(t *testing.T, from, to string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(from), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.MkdirAll(filepath.Join(to, path), 0777)
		}
		CopyFile(t, filepath.Join(from, path), filepath.Join(to, path), Unchanged)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Replace replaces text in a file below dir. The file must contain that text.
func Replace(t *testing.T, dir, file, old, replacement string) {
	t.Helper()
	path := filepath.Join(dir, filepath.FromSlash(file))
	CopyFile(t, path, path, func(_, text string) string {
		if !strings.Contains(text, old) {
			t.Fatalf("%s does not contain %q", file, old)
		}
		return strings.ReplaceAll(text, old, replacement)
	})
}
