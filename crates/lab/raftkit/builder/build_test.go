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

	"raftkit/builder/internal/compile"
	"raftkit/builder/internal/instrument"
	"raftkit/builder/internal/labtest"
	"raftkit/builder/internal/metadata"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

func openTestLab(t *testing.T, dir string) *project.Lab {
	t.Helper()
	tools, err := project.FindToolchain(dir)
	if err != nil {
		t.Fatal(err)
	}
	lab, err := project.OpenLab(dir, t.TempDir(), tools)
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
	files, err := lab.SourcePaths()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, file := range files {
		names = append(names, lab.DisplayName(file))
	}
	return strings.Join(names, " ")
}

// instrumentedFiles returns the contents of a lab's instrumented files, keyed by path.
func instrumentedFiles(t *testing.T, dir string, disabled instrument.DisabledHooks) map[string]string {
	t.Helper()
	lab := openTestLab(t, dir)
	overlay, err := instrument.WriteOverlay(lab, disabled)
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for path, copied := range overlay.Copies {
		text, err := os.ReadFile(copied)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(path, lab.GOROOT) && filepath.Base(path) != instrument.GeneratedTestFile {
			texts[path] = string(text)
		}
	}
	return texts
}

func TestEditsPreserveLineNumbers(t *testing.T) {
	for _, solution := range solutions {
		texts := instrumentedFiles(t, solutionDir(t, solution), instrument.DisabledHooks{})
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
		text := instrumentedFiles(t, dir, instrument.DisabledHooks{Locks: disabled})[filepath.Join(dir,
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
	for _, function := range source.FunctionsOf(file) {
		lines = append(lines, [2]int{set.PositionFor(function.Pos(), false).Line,
			set.PositionFor(function.End(), false).Line})
	}
	return lines
}

func TestCustomSectionDescribesProgram(t *testing.T) {
	lab := openTestLab(t, solutionDir(t, "modules"))
	section, tests, err := metadata.BuildSection(lab)
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(section), metadata.SectionName)
	var d metadata.Program
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		t.Fatal(err)
	}
	if d.Kit != metadata.KitVersion || d.Dir != "modules" || d.Go != lab.Version ||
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

func TestWrongDirectoryErrorSuggestsRaftDirectory(t *testing.T) {
	one, two := t.TempDir(), t.TempDir()
	for _, dir := range []string{one, two, filepath.Join(two, "b")} {
		labtest.CopyLab(t, "mutex", filepath.Join(dir, "src"), labtest.Unchanged)
	}
	if err := os.Mkdir(filepath.Join(one, "src", "labrpc", "empty"), 0777); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ arg, want string }{
		{two, "found more than one Raft"},
		{filepath.Join(one, "src", "labrpc", "empty"), "found no Raft"},
		{filepath.Join(one, "src", "labrpc"), filepath.Join("src", "mutex") + " has one"},
		{filepath.Join(one, "src", "raft"), filepath.Join("src", "mutex") + " contains a Raft: run"},
		{filepath.Join(one, "no", "where"), "does not exist"},
	} {
		_, err := project.FindTestDir(test.arg)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v", test.arg, err)
		}
	}
	raft := filepath.Join(one, "src", "mutex")
	found, err := project.FindTestDir(filepath.Join(raft, "raft.go"))
	if err != nil || found != labtest.EvalSymlinks(t, raft) {
		t.Errorf("%s, %v", found, err)
	}
}

func TestCompileErrorsAreReported(t *testing.T) {
	dir := t.TempDir()
	labtest.CopyLab(t, "mutex", dir, func(path, text string) string {
		if filepath.Base(path) == "raft.go" {
			return strings.Replace(text, "rf.currentTerm++", "rf.currentTerm += votes", 1)
		}
		return text
	})
	module := []byte("module lab\n\ngo 1.24\n")
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), module, 0666); err != nil {
		t.Fatal(err)
	}
	err := compile.BuildLab(filepath.Join(dir, "mutex"), filepath.Join(dir, "raft.wasm"))
	if err == nil {
		t.Fatal("expected a compile error")
	}
	want := filepath.Join(labtest.EvalSymlinks(t, dir), "mutex", "raft.go") + ":"
	text := err.Error()
	if !strings.Contains(text, want) || !strings.Contains(text, "undefined: votes") ||
		!strings.HasPrefix(text, "The code in ") || strings.Contains(text, "raftkit") {
		t.Error(text)
	}
}

func TestFinishedSolutionsHaveNoSkeletonParts(t *testing.T) {
	for _, solution := range solutions {
		section, _, err := metadata.BuildSection(openTestLab(t, solutionDir(t, solution)))
		if err != nil || strings.Contains(string(section), `"skeleton":`) {
			t.Errorf("%s has skeleton parts, or: %v", solution, err)
		}
	}
}
