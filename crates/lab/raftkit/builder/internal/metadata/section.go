package metadata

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

	"raftkit/builder/internal/facts"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// SectionName is the name of the WebAssembly custom section from which the web app reads metadata.
const SectionName = "raftkit"

// KitVersion must be incremented when the format of the section or the trace changes.
const KitVersion = 1

// A Program describes a program and its tests. The web app reads it before running the program.
type Program struct {
	Kit      int               `json:"kit"`
	Go       string            `json:"go"`
	Dir      string            `json:"folder"`
	Course   string            `json:"course,omitempty"` // "tinykv", or empty for the MIT labs
	Tests    []string          `json:"tests"`
	Faults   bool              `json:"faults,omitempty"`   // whether it can follow a fault plan
	Skeleton []string          `json:"skeleton,omitempty"` // see skeletonParts
	Files    map[string]string `json:"files"`

	Outlines map[string]facts.FileOutline `json:"outline"` // has the same keys as Files
}

// BuildSection returns the WebAssembly custom section that describes the program, and the
// number of tests.
func BuildSection(l *project.Lab) (section []byte, tests int, err error) {
	d := Program{Kit: KitVersion, Go: l.Version, Dir: filepath.Base(l.Dir),
		Tests: []string{}, Faults: l.CanGenerate,
		Files: map[string]string{}}
	if l.TinyKVRoot != "" {
		d.Dir, d.Course = filepath.Base(l.TinyKVRoot), "tinykv"
	}
	for _, pkg := range l.Packages {
		if pkg.Dir != l.Dir {
			continue
		}
		for _, name := range append(append([]string{}, pkg.TestGoFiles...), pkg.XTestGoFiles...) {
			file, err := source.ParseFile(token.NewFileSet(), filepath.Join(l.Dir, name))
			if err != nil {
				return nil, 0, err
			}
			d.Tests = append(d.Tests, testNames(file)...)
		}
	}
	d.Tests = append(d.Tests, l.AddedTests...)
	sources, err := l.SourcePaths()
	if err != nil {
		return nil, 0, err
	}
	outlines := facts.OutlineFiles(sources)
	d.Outlines = map[string]facts.FileOutline{}
	for _, path := range sources {
		d.Outlines[l.DisplayName(path)] = outlines[path]
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, 0, err
		}
		d.Files[l.DisplayName(path)] = source.NormalizeNewlines(string(text))
	}
	d.Skeleton = d.skeletonParts(l.IsServiceLab())
	text, err := json.Marshal(d)
	return encodeCustomSection(SectionName, text), len(d.Tests), err
}

// testNames lists the tests in a file, using the same rules as "go test".
func testNames(f *source.File) []string {
	var all []string
	for _, function := range f.Functions() {
		name := function.Name.Name
		first, _ := utf8.DecodeRuneInString(strings.TrimPrefix(name, "Test"))
		if function.Recv == nil && strings.HasPrefix(name, "Test") && !unicode.IsLower(first) &&
			hasTestSignature(f, function) {
			all = append(all, name)
		}
	}
	return all
}

func hasTestSignature(f *source.File, function *ast.FuncDecl) bool {
	all := function.Type.Params.List
	return len(all) == 1 && len(all[0].Names) < 2 && strings.HasSuffix(f.TextOf(all[0].Type), "T")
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
