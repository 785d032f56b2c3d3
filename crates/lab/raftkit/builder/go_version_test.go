package main

import (
	"fmt"
	"go/parser"
	"go/printer"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftkit/builder/internal/project"
)

// Go lists the additions to its standard library for each release. See the comment in main.go.
func TestBuilderUsesNoFunctionNewerThanGo116(t *testing.T) {
	tools, err := project.FindToolchain(".")
	if err != nil {
		t.Fatal(err)
	}
	var source strings.Builder
	names, _ := filepath.Glob("internal/*/*.go")
	for _, name := range append(names, "main.go") {
		if strings.HasSuffix(name, "_test.go") || filepath.Base(filepath.Dir(name)) == "labtest" {
			continue
		}
		// Printing the syntax tree omits the comments.
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, nil, 0)
		if err != nil || printer.Fprint(&source, positions, file) != nil {
			t.Fatal(name, err)
		}
	}
	addition := regexp.MustCompile(`(?m)^pkg ([\w/]+), (?:func|type) (\w+)[^,\n]*(?:\(.*)?$`)
	for minor := 17; minor <= project.MinGoMinorVersion; minor++ {
		api, err := os.ReadFile(filepath.Join(tools.GOROOT, "api", fmt.Sprintf("go1.%d.txt", minor)))
		if err != nil {
			t.Skip("this Go installation does not list its API:", err)
		}
		for _, match := range addition.FindAllStringSubmatch(string(api), -1) {
			name := filepath.Base(match[1]) + "." + match[2]
			isImported := strings.Contains(source.String(), `"`+match[1]+`"`)
			if isImported && !strings.Contains(match[0], "//deprecated") &&
				regexp.MustCompile(`\b`+name+`\b`).MatchString(source.String()) {
				t.Errorf("%s needs Go 1.%d", name, minor)
			}
		}
	}
}
