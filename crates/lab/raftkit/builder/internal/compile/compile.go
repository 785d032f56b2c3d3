// Package compile builds the instrumented tests of a lab into a WebAssembly program.
package compile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"raftkit/builder/internal/instrument"
	"raftkit/builder/internal/metadata"
	"raftkit/builder/internal/project"
)

// BuildLab compiles the tests of a lab to WebAssembly.
func BuildLab(path, output string) error {
	if module := project.FindTinyKVRoot(path); module != "" {
		return buildTinyKV(module, path, output)
	}
	dir, err := project.FindTestDir(path)
	if err != nil {
		return err
	}
	fmt.Fprint(os.Stderr, project.OtherLabsHint(dir))
	return buildTestsInDir(dir, output)
}

// buildTestsInDir builds the tests in one directory.
func buildTestsInDir(dir, output string) error {
	fmt.Fprintf(os.Stderr, "Building the tests in %s. The first build takes about a minute.\n",
		project.DisplayPath(dir))
	program, tests, err := BuildProgram(dir, output, func(*project.Lab) {})
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "%s is ready (%d tests, %.1f MB). Drop it on the page.\n",
		output, tests, float64(len(program))/1e6)
	return nil
}

// BuildProgram writes the program with the tests in dir to output, and also returns it. It calls
// onOpen once the lab's packages are known, before it compiles them.
func BuildProgram(dir, output string, onOpen func(*project.Lab)) (program []byte, tests int, err error) {
	tools, err := project.FindToolchain(dir)
	if err != nil {
		return nil, 0, err
	}
	temp, err := os.MkdirTemp("", "raftkit")
	if err != nil {
		return nil, 0, fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	defer os.RemoveAll(temp)
	lab, err := project.OpenLab(dir, temp, tools)
	if err != nil {
		return nil, 0, err
	}
	onOpen(lab)
	if lab.RaftDir == "" && lab.HasAllPackages() {
		return nil, 0, fmt.Errorf("the tests in %s do not use Raft: pass the directory that "+
			"contains your raft.go, or kvraft", project.DisplayPath(dir))
	}
	module := filepath.Join(temp, "raft.wasm")
	if err := compileWithHooks(lab, module); err != nil {
		return nil, 0, err
	}
	section, tests, err := metadata.BuildSection(lab)
	if err != nil {
		return nil, 0, fmt.Errorf("cannot embed the source files: %w", err)
	}
	program, err = os.ReadFile(module)
	if err != nil {
		return nil, 0, fmt.Errorf("cannot read the compiled tests: %w", err)
	}
	program = append(program, section...)
	if err := os.WriteFile(output, program, 0666); err != nil {
		return nil, 0, fmt.Errorf("cannot write %s: %w", output, err)
	}
	return program, tests, nil
}

// compileWithHooks builds the tests with all hooks. If a hook does not compile, the build is
// retried without that hook, and a note is printed.
func compileWithHooks(l *project.Lab, output string) error {
	var disabled instrument.DisabledHooks
	for {
		overlay, err := instrument.WriteOverlay(l, disabled)
		var unknownTester *instrument.UnknownTesterError
		if errors.As(err, &unknownTester) && l.HasAllPackages() {
			return err
		}
		if err != nil {
			return l.ExplainGoCommandFailure(err.Error())
		}
		stderr, err := l.CompileTests(overlay.Copies, output)
		if err == nil {
			for _, note := range overlay.Notes {
				fmt.Fprintln(os.Stderr, "Note:", note)
			}
			return nil
		}
		switch {
		case disabled.DisableFailedHook(l, stderr):
		case l.ApplyNextWorkaround(l.FindFailedDependency(stderr)):
		case l.TinyKVRoot != "" && !disabled.Peers:
			disabled.Peers = true
		default:
			return l.ExplainGoCommandFailure(stderr)
		}
	}
}

// buildTinyKV builds both programs, or only one if path is inside the raft or kv directory.
func buildTinyKV(module, path, output string) error {
	part, err := project.TinyKVPart(module, path)
	if err != nil {
		return err
	}
	if part != "kv" {
		dir := filepath.Join(module, project.RaftTestPackage)
		if err := buildTestsInDir(dir, output); err != nil || part == project.RaftTestPackage {
			return err
		}
	}
	if part != "kv" || filepath.Base(output) == project.RaftOutputFile {
		output = filepath.Join(filepath.Dir(output), project.StoreOutputFile)
	}
	return buildTestsInDir(filepath.Join(module, filepath.FromSlash(project.StoreTestPackage)), output)
}
