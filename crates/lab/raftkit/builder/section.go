package main

import (
	"encoding/binary"
	"encoding/json"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf8"
)

// sectionName is the name of the WebAssembly custom section from which the web app reads metadata.
const sectionName = "raftkit"

// kitVersion must be incremented when the format of the section or the trace changes.
const kitVersion = 1

// metadata describes a program and its tests. The web app reads it before running the program.
type metadata struct {
	Kit         int               `json:"kit"`
	Go          string            `json:"go"`
	Dir         string            `json:"folder"`
	Course      string            `json:"course,omitempty"` // "tinykv", or empty for the MIT labs
	Tests       []string          `json:"tests"`
	Interactive bool              `json:"hand,omitempty"`     // whether interactive mode is available
	Faults      bool              `json:"faults,omitempty"`   // whether it can follow a fault plan
	Skeleton    []string          `json:"skeleton,omitempty"` // see skeletonParts
	Files       map[string]string `json:"files"`
}

// buildMetadataSection returns the WebAssembly custom section that describes the program, and the
// number of tests.
func (l *lab) buildMetadataSection() (section []byte, tests int, err error) {
	d := metadata{Kit: kitVersion, Go: l.version, Dir: filepath.Base(l.dir),
		Tests: []string{}, Interactive: l.isInteractive, Faults: l.isInteractive,
		Files: map[string]string{}}
	if l.tinykv != "" {
		d.Dir, d.Course = filepath.Base(l.tinykv), "tinykv"
	}
	for _, pkg := range l.packages {
		if pkg.Dir != l.dir {
			continue
		}
		for _, name := range append(append([]string{}, pkg.TestGoFiles...), pkg.XTestGoFiles...) {
			file, err := parseFile(token.NewFileSet(), filepath.Join(l.dir, name))
			if err != nil {
				return nil, 0, err
			}
			d.Tests = append(d.Tests, file.testNames()...)
		}
	}
	d.Tests = append(d.Tests, l.added...)
	sources, err := l.sourcePaths()
	if err != nil {
		return nil, 0, err
	}
	for _, path := range sources {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, 0, err
		}
		d.Files[l.displayName(path)] = normalizeNewlines(string(text))
	}
	d.Skeleton = d.skeletonParts(l.isServiceLab())
	text, err := json.Marshal(d)
	return encodeCustomSection(sectionName, text), len(d.Tests), err
}

// testNames lists the tests in a file, using the same rules as "go test".
func (f *sourceFile) testNames() []string {
	var all []string
	for _, function := range f.functions() {
		name := function.Name.Name
		first, _ := utf8.DecodeRuneInString(strings.TrimPrefix(name, "Test"))
		if function.Recv == nil && strings.HasPrefix(name, "Test") && !unicode.IsLower(first) &&
			f.hasTestSignature(function) {
			all = append(all, name)
		}
	}
	return all
}

func (f *sourceFile) hasTestSignature(function *ast.FuncDecl) bool {
	all := function.Type.Params.List
	return len(all) == 1 && len(all[0].Names) < 2 && strings.HasSuffix(f.source(all[0].Type), "T")
}

// encodeCustomSection encodes a WebAssembly custom section (section ID 0).
func encodeCustomSection(name string, content []byte) []byte {
	body := append(encodeLEB128(len(name)), name...)
	body = append(body, content...)
	return append(append([]byte{0}, encodeLEB128(len(body))...), body...)
}

// encodeLEB128 encodes n as unsigned LEB128.
func encodeLEB128(n int) []byte {
	buffer := make([]byte, binary.MaxVarintLen64)
	return buffer[:binary.PutUvarint(buffer, uint64(n))]
}
