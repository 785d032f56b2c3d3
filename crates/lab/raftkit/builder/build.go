package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// buildLab compiles the tests of a lab to WebAssembly.
func buildLab(path, output string) error {
	if module := findTinyKVRoot(path); module != "" {
		return buildTinyKV(module, path, output)
	}
	dir, err := findTestDir(path)
	if err != nil {
		return err
	}
	return buildTestsInDir(dir, output)
}

// buildTestsInDir builds the tests in one directory.
func buildTestsInDir(dir, output string) error {
	fmt.Fprintf(os.Stderr, "Building the tests in %s. The first build takes about a minute.\n",
		displayPath(dir))
	program, tests, err := buildProgram(dir, output, func(*lab) {})
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "%s is ready (%d tests, %.1f MB). Drop it on the page.\n",
		output, tests, float64(len(program))/1e6)
	return nil
}

// buildProgram writes the program with the tests in dir to output, and also returns it. It calls
// onOpen once the lab's packages are known, before it compiles them.
func buildProgram(dir, output string, onOpen func(*lab)) (program []byte, tests int, err error) {
	tools, err := findToolchain(dir)
	if err != nil {
		return nil, 0, err
	}
	temp, err := os.MkdirTemp("", "raftkit")
	if err != nil {
		return nil, 0, fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	defer os.RemoveAll(temp)
	lab, err := openLab(dir, temp, tools)
	if err != nil {
		return nil, 0, err
	}
	onOpen(lab)
	if lab.raft == "" && lab.hasAllPackages() {
		return nil, 0, fmt.Errorf("the tests in %s do not use Raft: pass the directory that "+
			"contains your raft.go, or kvraft", displayPath(dir))
	}
	module := filepath.Join(temp, "raft.wasm")
	if err := lab.compileWithHooks(module); err != nil {
		return nil, 0, err
	}
	section, tests, err := lab.buildMetadataSection()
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
func (l *lab) compileWithHooks(output string) error {
	var disabled disabledHooks
	for {
		overlay, err := instrumentLab(l, disabled)
		if errors.Is(err, errShardsNeedNetwork) {
			return err
		}
		if err != nil {
			return l.explainGoCommandFailure(err.Error())
		}
		stderr, err := l.compileTests(overlay.copies, output)
		if err == nil {
			for _, note := range overlay.notes {
				fmt.Fprintln(os.Stderr, "Note:", note)
			}
			return nil
		}
		switch {
		case disabled.disableFailedHook(l, stderr):
		case l.applyNextWorkaround(l.findFailedDependency(stderr)):
		case l.tinykv != "" && !disabled.peers:
			disabled.peers = true
		default:
			return l.explainGoCommandFailure(stderr)
		}
	}
}

// compileTests runs "go test -c" with an overlay that replaces files with their instrumented
// copies.
func (l *lab) compileTests(copies map[string]string, output string) (stderr string, err error) {
	overlay := filepath.Join(l.temp, "overlay.json")
	text, err := json.Marshal(map[string]interface{}{"Replace": copies})
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(overlay, text, 0666); err != nil {
		return "", fmt.Errorf("cannot write the overlay: %w", err)
	}
	arguments := []string{"test", "-c", "-vet=off", "-buildmode=c-shared", "-trimpath",
		"-buildvcs=false", "-overlay=" + overlay, "-o", output}
	arguments = append(arguments, l.arguments...)
	command := exec.Command(l.command, append(arguments, ".")...)
	command.Dir, command.Env = l.dir, l.environment
	out, err := command.CombinedOutput()
	stderr = string(out)
	for path, copied := range copies {
		stderr = strings.ReplaceAll(stderr, copied, path)
	}
	return stderr, err
}

// explainGoCommandFailure returns an actionable error for a failed go command.
//
// Errors in the student's code are taken from a native build without the kit, so that they have the
// original paths and columns.
func (l *lab) explainGoCommandFailure(stderr string) error {
	command := exec.Command("go", "test", "-c", "-vet=off", "-o", os.DevNull, ".")
	command.Dir, command.Env = l.dir, append(os.Environ(), l.mode...)
	if out, err := command.CombinedOutput(); err != nil {
		list := exec.Command("go", "list", "-m")
		list.Dir, list.Env = command.Dir, command.Env
		module, _ := list.Output() // empty in GOPATH mode
		return errors.New(explainBuildError(displayPath(l.dir), strings.TrimSpace(string(module)),
			string(out)))
	}
	if module := l.findFailedDependency(stderr); module != "" {
		return fmt.Errorf("Your code uses %s, which does not compile for WebAssembly. Remove it "+
			"from a copy of your code and build the copy. Compiler output:\n%s", module,
			strings.TrimSpace(stderr))
	}
	return fmt.Errorf("%s compiles for this machine, but not for WebAssembly. Compiler output:\n%s",
		displayPath(l.dir), strings.TrimSpace(stderr))
}
