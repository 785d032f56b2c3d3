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

// build compiles the tests of a lab to WebAssembly.
func build(named, output string) error {
	if module := findTinyKV(named); module != "" {
		return buildTinyKV(module, named, output)
	}
	folder, err := findTests(named)
	if err != nil {
		return err
	}
	return buildFolder(folder, output)
}

// buildFolder builds the tests in one directory.
func buildFolder(folder, output string) error {
	tools, err := findToolchain(folder)
	if err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "raftkit")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	fmt.Fprintf(os.Stderr, "Building the tests in %s; the first time, this takes about a minute.\n",
		shown(folder))
	lab, err := openLab(folder, temp, tools)
	if err != nil {
		return err
	}
	if lab.raft == "" && lab.isComplete() {
		return fmt.Errorf("the tests in %s use no Raft: name the folder with your raft.go, or kvraft",
			shown(folder))
	}
	module := filepath.Join(temp, "raft.wasm")
	if err := lab.compileWithHooks(module); err != nil {
		return err
	}
	section, tests, err := lab.section()
	if err != nil {
		return err
	}
	program, err := os.ReadFile(module)
	if err != nil {
		return err
	}
	program = append(program, section...)
	if err := os.WriteFile(output, program, 0666); err != nil {
		return fmt.Errorf("cannot write %s: %v", output, err)
	}
	fmt.Fprintf(os.Stderr, "%s is ready (%d tests, %.1f MB): drop it on the page.\n",
		output, tests, float64(len(program))/1e6)
	return nil
}

// compileWithHooks builds the tests with all hooks. If a hook does not compile, it retries without
// that hook and prints a note.
func (l *lab) compileWithHooks(output string) error {
	for without := (missing{}); ; {
		hooks := &hooks{lab: l, missing: without, copies: map[string]string{}}
		if err := hooks.write(); err != nil {
			return l.explain(err.Error())
		}
		problem, err := l.compile(hooks.copies, output)
		if err == nil {
			for _, note := range hooks.notes {
				fmt.Fprintln(os.Stderr, "Note:", note)
			}
			return nil
		}
		switch {
		case strings.Contains(problem, powerFile) && !without.power:
			without.power = true
		case strings.Contains(problem, handFile) && !without.hand:
			without.hand = true
		case strings.Contains(problem, stackFile) && !without.stackHash:
			without.stackHash = true
		case !without.scheduler && (strings.Contains(problem, "proc.go") ||
			strings.Contains(problem, "preempt.go")):
			without.scheduler = true
		case !without.gob && strings.Contains(problem, "encoding/gob"):
			without.gob = true
		case l.tinykv != "" && !without.callbacks && (strings.Contains(problem, "callback.go") ||
			strings.Contains(problem, "router.go")):
			without.callbacks = true
		case !without.assignments && strings.Contains(problem, "raftkit."):
			without.assignments = true
		case !without.network && strings.Contains(problem, "raftkitID"):
			without.network = true
		case !without.locks && strings.Contains(problem, "raftkit/sync"):
			without.locks = true
		case !without.clients && l.isOfService() && strings.Contains(problem, "raftkit"):
			without.clients = true
		case l.adapt(l.foreign(problem)):
		case l.tinykv != "" && !without.peers:
			without.peers = true
		default:
			return l.explain(problem)
		}
	}
}

// compile runs "go test -c" with an overlay that replaces files with their instrumented copies.
func (l *lab) compile(copies map[string]string, output string) (problem string, err error) {
	overlay := filepath.Join(l.temp, "overlay.json")
	text, err := json.Marshal(map[string]interface{}{"Replace": copies})
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(overlay, text, 0666); err != nil {
		return "", err
	}
	arguments := []string{"test", "-c", "-vet=off", "-buildmode=c-shared", "-trimpath",
		"-buildvcs=false", "-overlay=" + overlay, "-o", output}
	command := exec.Command(l.command, append(append(arguments, l.arguments...), ".")...)
	command.Dir, command.Env = l.folder, l.environment
	said, err := command.CombinedOutput()
	problem = string(said)
	for path, copied := range copies {
		problem = strings.Replace(problem, copied, path, -1)
	}
	return problem, err
}

// explain returns an actionable error for a failed go command.
//
// Errors in the student's code are taken from a native build without the kit, so that they have the
// original paths and columns.
func (l *lab) explain(problem string) error {
	command := exec.Command("go", "test", "-c", "-vet=off", "-o", os.DevNull, ".")
	command.Dir, command.Env = l.folder, append(os.Environ(), l.mode...)
	if said, err := command.CombinedOutput(); err != nil {
		list := exec.Command("go", "list", "-m")
		list.Dir, list.Env = command.Dir, command.Env
		module, _ := list.Output() // empty in GOPATH mode
		return errors.New(explain(shown(l.folder), strings.TrimSpace(string(module)), string(said)))
	}
	if module := l.foreign(problem); module != "" {
		return fmt.Errorf("Your code uses %s, which does not compile for WebAssembly: do without it "+
			"in a copy of your folder, then build that. Go says:\n%s", module,
			strings.TrimSpace(problem))
	}
	return fmt.Errorf("%s compiles for this machine, but not for WebAssembly. Go says:\n%s",
		shown(l.folder), strings.TrimSpace(problem))
}
