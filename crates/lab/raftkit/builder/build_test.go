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

func openTestLab(t *testing.T, dir string) *lab {
	t.Helper()
	tools, err := findToolchain(dir)
	if err != nil {
		t.Fatal(err)
	}
	lab, err := openLab(dir, t.TempDir(), tools)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// embeddedFileNames returns the names of the source files that are embedded in the program for
// display in the browser.
func embeddedFileNames(t *testing.T, dir string) string {
	t.Helper()
	lab := openTestLab(t, dir)
	files, err := lab.sourcePaths()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, file := range files {
		names = append(names, lab.displayName(file))
	}
	return strings.Join(names, " ")
}

// instrumentedFiles returns the contents of a lab's instrumented files, keyed by path.
func instrumentedFiles(t *testing.T, dir string, disabled disabledHooks) map[string]string {
	t.Helper()
	lab := openTestLab(t, dir)
	overlay, err := instrumentLab(lab, disabled)
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for path, copied := range overlay.copies {
		text, err := os.ReadFile(copied)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(path, lab.root) && filepath.Base(path) != interactiveTestFile {
			texts[path] = string(text)
		}
	}
	return texts
}

func TestEditsPreserveLineNumbers(t *testing.T) {
	for _, solution := range solutions {
		texts := instrumentedFiles(t, solutionDir(t, solution), disabledHooks{})
		if len(texts) < 4 {
			t.Fatalf("only %d files of %s have hooks", len(texts), solution)
		}
		for path, edited := range texts {
			original, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			before, after := functionLineRanges(t, string(original)), functionLineRanges(t, edited)
			if len(after) < len(before) || !reflect.DeepEqual(before, after[:len(before)]) {
				t.Errorf("%s: function lines moved from %v to %v", path, before, after)
			}
		}
	}
}

// Lock hooks must be optional, because a third-party package may require the standard mutex types.
// Without them, the kit must not call GetState, because it cannot tell whether the server is
// locked.
func TestLockHooksCanBeDisabled(t *testing.T) {
	dir := solutionDir(t, "mutex")
	for _, disabled := range []bool{false, true} {
		text := instrumentedFiles(t, dir, disabledHooks{locks: disabled})[filepath.Join(dir,
			"raft.go")]
		for _, hook := range []string{`"raftkit/sync"`, "RaftkitGetState"} {
			if strings.Contains(text, hook) == disabled {
				t.Errorf("locks disabled = %t: unexpected presence or absence of %s", disabled,
					hook)
			}
		}
	}
}

// functionLineRanges returns the first and last line of each function in source order, so generated
// functions come after the student's functions.
func functionLineRanges(t *testing.T, text string) [][2]int {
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

func TestCustomSectionDescribesProgram(t *testing.T) {
	lab := openTestLab(t, solutionDir(t, "modules"))
	section, tests, err := lab.buildMetadataSection()
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(section), sectionName)
	var d metadata
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		t.Fatal(err)
	}
	if d.Kit != kitVersion || d.Dir != "modules" || d.Go != lab.version ||
		tests != len(allTests) {
		t.Errorf("%d tests of %s, with %s", tests, d.Dir, d.Go)
	}
	if !reflect.DeepEqual(d.Tests, allTests) {
		t.Errorf("wrong tests: %v", d.Tests)
	}
	if !strings.Contains(d.Files["log.go"], "type raftLog struct") || len(d.Files) != 8 {
		t.Errorf("%d files", len(d.Files))
	}
}

func TestCustomSectionEncodesLengthAsLEB128(t *testing.T) {
	section := encodeCustomSection("ab", make([]byte, 200))
	// The length 203 is encoded as 0x4b|0x80, 1.
	if want := []byte{0, 0xcb, 1, 2, 'a', 'b', 0}; !reflect.DeepEqual(section[:7], want) {
		t.Errorf("%v", section[:7])
	}
}

func TestWrongDirectoryErrorSuggestsRaftDirectory(t *testing.T) {
	one, two := t.TempDir(), t.TempDir()
	for _, dir := range []string{one, two, filepath.Join(two, "b")} {
		copyLab(t, "mutex", filepath.Join(dir, "src"), returnTextUnchanged)
	}
	for _, test := range []struct{ arg, want string }{
		{one, "run `go run raftkit.go " + filepath.Join(evalSymlinks(t, one), "src", "mutex") + "`"},
		{two, "pass the directory that contains your raft.go, for example `go run raftkit.go "},
		{filepath.Join(one, "src", "labrpc"), filepath.Join("src", "mutex") + " has one"},
		{filepath.Join(one, "src", "raft"), filepath.Join("src", "mutex") + " contains a Raft: run"},
		{filepath.Join(one, "no", "where"), "does not exist"},
	} {
		_, err := findTestDir(test.arg)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v", test.arg, err)
		}
	}
	raft := filepath.Join(one, "src", "mutex")
	found, err := findTestDir(filepath.Join(raft, "raft.go"))
	if err != nil || found != evalSymlinks(t, raft) {
		t.Errorf("%s, %v", found, err)
	}
}

func returnTextUnchanged(_, text string) string { return text }

func evalSymlinks(t *testing.T, path string) string {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func TestCompileErrorsAreReported(t *testing.T) {
	dir := t.TempDir()
	copyLab(t, "mutex", dir, func(path, text string) string {
		if filepath.Base(path) == "raft.go" {
			return strings.Replace(text, "rf.currentTerm++", "rf.currentTerm += votes", 1)
		}
		return text
	})
	module := []byte("module lab\n\ngo 1.24\n")
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), module, 0666); err != nil {
		t.Fatal(err)
	}
	err := buildLab(filepath.Join(dir, "mutex"), filepath.Join(dir, "raft.wasm"))
	if err == nil {
		t.Fatal("expected a compile error")
	}
	want := filepath.Join(evalSymlinks(t, dir), "mutex", "raft.go") + ":"
	text := err.Error()
	if !strings.Contains(text, want) || !strings.Contains(text, "undefined: votes") ||
		!strings.HasPrefix(text, "The code in ") || strings.Contains(text, "raftkit") {
		t.Error(text)
	}
}
