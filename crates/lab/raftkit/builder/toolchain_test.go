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
)

func TestToolchainInModuleCacheIsSymlinked(t *testing.T) {
	modules, temp := evalSymlinks(t, t.TempDir()), t.TempDir()
	root := filepath.Join(modules, "golang.org", "toolchain")
	if err := os.MkdirAll(filepath.Join(root, "src"), 0777); err != nil {
		t.Fatal(err)
	}
	own := toolchain{command: "go", root: "/usr/local/go", modules: modules}
	if environment := own.symlinkCachedGOROOT(temp); environment != nil || own.command != "go" {
		t.Errorf("%v, %v", environment, own)
	}
	chosen := toolchain{command: "go", root: root, modules: modules}
	environment := strings.Join(chosen.symlinkCachedGOROOT(temp), " ")
	if environment != "GOROOT="+chosen.root+" GOTOOLCHAIN=local" ||
		evalSymlinks(t, chosen.root) != root || strings.HasPrefix(chosen.root, modules) ||
		chosen.command != filepath.Join(root, "bin", "go") {
		t.Errorf("%s, %v", environment, chosen)
	}
}

// Go lists the additions to its standard library for each release. See the comment in main.go.
func TestBuilderUsesNoFunctionNewerThanGo116(t *testing.T) {
	tools, err := findToolchain(".")
	if err != nil {
		t.Fatal(err)
	}
	var source strings.Builder
	names, _ := filepath.Glob("*.go")
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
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
	for minor := 17; minor <= minGoMinorVersion; minor++ {
		api, err := os.ReadFile(filepath.Join(tools.root, "api", fmt.Sprintf("go1.%d.txt", minor)))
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
