package main

import (
	"encoding/json"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf8"
)

// sectionName is the name of the custom section that the page reads.
const sectionName = "raftkit"

// kitVersion must be incremented when the format of the section or the trace changes.
const kitVersion = 1

// A description is the metadata that the page reads before it runs a program.
type description struct {
	Kit    int               `json:"kit"`
	Go     string            `json:"go"`
	Folder string            `json:"folder"`
	Course string            `json:"course,omitempty"` // "tinykv", or empty for the MIT labs
	Tests  []string          `json:"tests"`
	Hand   bool              `json:"hand,omitempty"` // whether interactive mode is available
	Files  map[string]string `json:"files"`
}

// section returns the WebAssembly custom section that describes the program, and the number of
// tests.
func (l *lab) section() (section []byte, tests int, err error) {
	d := description{Kit: kitVersion, Go: l.version, Folder: filepath.Base(l.folder),
		Tests: []string{}, Hand: l.hasHand, Files: map[string]string{}}
	if l.tinykv != "" {
		d.Folder, d.Course = filepath.Base(l.tinykv), "tinykv"
	}
	for _, one := range l.packages {
		if one.Dir != l.folder {
			continue
		}
		for _, name := range append(append([]string{}, one.TestGoFiles...), one.XTestGoFiles...) {
			file, err := parseFile(token.NewFileSet(), filepath.Join(l.folder, name))
			if err != nil {
				return nil, 0, err
			}
			d.Tests = append(d.Tests, file.tests()...)
		}
	}
	d.Tests = append(d.Tests, l.added...)
	sources, err := l.sources()
	if err != nil {
		return nil, 0, err
	}
	for _, path := range sources {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, 0, err
		}
		d.Files[l.shownName(path)] = plainLines(string(text))
	}
	text, err := json.Marshal(d)
	return customSection(sectionName, text), len(d.Tests), err
}

// tests lists the tests in a file, using the same rules as "go test".
func (f *sourceFile) tests() []string {
	var all []string
	for _, function := range f.functions() {
		name := function.Name.Name
		first, _ := utf8.DecodeRuneInString(strings.TrimPrefix(name, "Test"))
		if function.Recv == nil && strings.HasPrefix(name, "Test") && !unicode.IsLower(first) &&
			f.hasOneT(function) {
			all = append(all, name)
		}
	}
	return all
}

func (f *sourceFile) hasOneT(function *ast.FuncDecl) bool {
	all := function.Type.Params.List
	return len(all) == 1 && len(all[0].Names) < 2 && strings.HasSuffix(f.source(all[0].Type), "T")
}

// customSection encodes a WebAssembly custom section (section ID 0).
func customSection(name string, content []byte) []byte {
	body := append(lengthOf(len(name)), name...)
	body = append(body, content...)
	return append(append([]byte{0}, lengthOf(len(body))...), body...)
}

// lengthOf encodes n as unsigned LEB128.
func lengthOf(n int) []byte {
	var all []byte
	for ; n >= 0x80; n >>= 7 {
		all = append(all, byte(n)|0x80)
	}
	return append(all, byte(n))
}
