package main

import (
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFatalCallsAreHooked(t *testing.T) {
	for _, test := range []struct {
		file, pkg, statement string
		isHooked             bool
	}{
		{"raft.go", "raft", `log.Fatalf("no")`, true},
		{"raft.go", "raft", `switch { default: os.Exit(1) }`, true},
		{"raft.go", "raft", `log.Printf("Fatal")`, false},
		{"raft_test.go", "raft", `t.Fatal()`, true},
		{"raft_test.go", "raft", `os.Exit(m.Run())`, false},
		{"log.go", "log", `os.Exit(-1)`, false},
	} {
		text := "package " + test.pkg + "\n\nfunc f() { " + test.statement + " }\n"
		file := parseSource(t, test.file, text)
		hookFatalCalls(file)
		if edited := file.editedText(); strings.Contains(edited, "BeforeFatal") != test.isHooked {
			t.Errorf("hooked should be %t in %s: %s", test.isHooked, test.file, edited)
		}
	}
}

func parseSource(t *testing.T, name, text string) *sourceFile {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0666); err != nil {
		t.Fatal(err)
	}
	file, err := parseFile(token.NewFileSet(), path)
	if err != nil {
		t.Fatal(err)
	}
	return file
}
