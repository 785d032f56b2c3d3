package main

import (
	"encoding/json"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func labIn(t *testing.T, folder string) *lab {
	t.Helper()
	tools, err := findToolchain(folder)
	if err != nil {
		t.Fatal(err)
	}
	lab, err := openLab(folder, t.TempDir(), tools)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// packedFiles returns the names of the files that the page can display.
func packedFiles(t *testing.T, folder string) string {
	t.Helper()
	lab := labIn(t, folder)
	files, err := lab.sources()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, file := range files {
		names = append(names, lab.shownName(file))
	}
	return strings.Join(names, " ")
}

// hooked returns the contents of a lab's instrumented files, keyed by path.
func hooked(t *testing.T, folder string, without missing) map[string]string {
	t.Helper()
	hooks := &hooks{lab: labIn(t, folder), missing: without, copies: map[string]string{}}
	if err := hooks.write(); err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for path, copied := range hooks.copies {
		text, err := os.ReadFile(copied)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(path, hooks.root) && filepath.Base(path) != handFile {
			texts[path] = string(text)
		}
	}
	return texts
}

func TestEditsPreserveLineNumbers(t *testing.T) {
	for _, solution := range solutions {
		texts := hooked(t, labFolder(t, solution), missing{})
		if len(texts) < 4 {
			t.Fatalf("only %d files of %s have hooks", len(texts), solution)
		}
		for path, edited := range texts {
			original, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			before, after := functionLines(t, string(original)), functionLines(t, edited)
			if len(after) < len(before) || !reflect.DeepEqual(before, after[:len(before)]) {
				t.Errorf("%s: functions move from %v to %v", path, before, after)
			}
		}
	}
}

// A third-party package may require the standard mutex types. The kit must then not call GetState,
// because the server may be locked.
func TestLockHooksCanBeDisabled(t *testing.T) {
	folder := labFolder(t, "mutex")
	for _, without := range []bool{false, true} {
		text := hooked(t, folder, missing{locks: without})[filepath.Join(folder, "raft.go")]
		for _, hook := range []string{`"raftkit/sync"`, "RaftkitGetState"} {
			if strings.Contains(text, hook) == without {
				t.Errorf("without %t: %s", without, hook)
			}
		}
	}
}

// functionLines returns the first and last line of each function. The kit's functions come last.
func functionLines(t *testing.T, text string) [][2]int {
	t.Helper()
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "", text, 0)
	if err != nil {
		t.Fatal(err)
	}
	var lines [][2]int
	for _, function := range functionsOf(file) {
		lines = append(lines, [2]int{set.PositionFor(function.Pos(), false).Line,
			set.PositionFor(function.End(), false).Line})
	}
	return lines
}

func TestSectionDescribesProgram(t *testing.T) {
	lab := labIn(t, labFolder(t, "modules"))
	section, tests, err := lab.section()
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(section), sectionName)
	var d description
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		t.Fatal(err)
	}
	if d.Kit != kitVersion || d.Folder != "modules" || d.Go != lab.version ||
		tests != len(allTests) {
		t.Errorf("%d tests of %s, with %s", tests, d.Folder, d.Go)
	}
	if !reflect.DeepEqual(d.Tests, allTests) {
		t.Errorf("wrong tests: %v", d.Tests)
	}
	if !strings.Contains(d.Files["log.go"], "type raftLog struct") || len(d.Files) != 8 {
		t.Errorf("%d files", len(d.Files))
	}
}

func TestSectionEncodesLength(t *testing.T) {
	section := customSection("ab", make([]byte, 200))
	// The length 203 is encoded as 0x4b|0x80, 1.
	if want := []byte{0, 0xcb, 1, 2, 'a', 'b', 0}; !reflect.DeepEqual(section[:7], want) {
		t.Errorf("%v", section[:7])
	}
}

func TestWrongDirectorySuggestsAlternative(t *testing.T) {
	one, two := t.TempDir(), t.TempDir()
	for _, folder := range []string{one, two, filepath.Join(two, "b")} {
		copyLab(t, "mutex", filepath.Join(folder, "src"), unchanged)
	}
	for _, test := range []struct{ named, want string }{
		{one, "run `go run raftkit.go " + filepath.Join(resolved(t, one), "src", "mutex") + "`"},
		{two, "name the folder with your raft.go, for example `go run raftkit.go "},
		{filepath.Join(one, "src", "labrpc"), filepath.Join("src", "mutex") + " has one"},
		{filepath.Join(one, "src", "raft"), filepath.Join("src", "mutex") + " has a Raft: run"},
		{filepath.Join(one, "no", "where"), "there is no folder"},
	} {
		_, err := findTests(test.named)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v", test.named, err)
		}
	}
	raft := filepath.Join(one, "src", "mutex")
	found, err := findTests(filepath.Join(raft, "raft.go"))
	if err != nil || found != resolved(t, raft) {
		t.Errorf("%s, %v", found, err)
	}
}

func unchanged(_, text string) string { return text }

func resolved(t *testing.T, path string) string {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func TestCompileErrorsAreReported(t *testing.T) {
	folder := t.TempDir()
	copyLab(t, "mutex", folder, func(path, text string) string {
		if filepath.Base(path) == "raft.go" {
			return strings.Replace(text, "rf.currentTerm++", "rf.currentTerm += votes", 1)
		}
		return text
	})
	module := []byte("module lab\n\ngo 1.24\n")
	if err := os.WriteFile(filepath.Join(folder, "go.mod"), module, 0666); err != nil {
		t.Fatal(err)
	}
	err := build(filepath.Join(folder, "mutex"), filepath.Join(folder, "raft.wasm"))
	if err == nil {
		t.Fatal("it compiles")
	}
	want := filepath.Join(resolved(t, folder), "mutex", "raft.go") + ":"
	text := err.Error()
	if !strings.Contains(text, want) || !strings.Contains(text, "undefined: votes") ||
		!strings.HasPrefix(text, "The code in ") || strings.Contains(text, "raftkit") {
		t.Error(text)
	}
}
