package main

import (
	"go/ast"
	"path/filepath"
	"strconv"
	"strings"
)

// interactiveTestFile is the overlay file name of the interactive test.
const interactiveTestFile = "raftkit_interactive_test.go"

// addInteractiveTest adds the interactive test to a Raft package. It depends only on Make and
// labrpc, which all editions of the lab have.
func (h *hooks) addInteractiveTest(files []*sourceFile) {
	h.isInteractive = false
	if h.raft != h.dir || h.disabled.interactive || h.disabled.network {
		return
	}
	for _, file := range files {
		for _, function := range file.functions() {
			if text := h.interactiveTestSource(file, function); text != "" {
				h.isInteractive = true
				h.overlay(filepath.Join(h.dir, interactiveTestFile), text)
				return
			}
		}
	}
}

// interactiveTestSource returns the source of the interactive test if function is Make, and ""
// otherwise.
func (h *hooks) interactiveTestSource(f *sourceFile, function *ast.FuncDecl) string {
	if function.Recv != nil || function.Name.Name != "Make" {
		return ""
	}
	var persister, channel string
	types := f.signature(function).types
	for _, typ := range types {
		switch {
		case strings.HasSuffix(typ, "Persister"):
			persister = typ
		case strings.Contains(typ, "chan "):
			channel = strings.Replace(typ, "chan<-", "chan", 1)
		}
	}
	imports := h.requiredImports(f, strings.Join(types, " "))
	if persister == "" || channel == "" || !strings.Contains(imports, "labrpc") {
		return ""
	}
	name := strings.TrimPrefix(persister, "*")
	at := strings.LastIndexByte(name, '.') + 1
	text := strings.NewReplacer("PACKAGE", f.syntax.Name.Name, `"IMPORTS"`, imports,
		"PERSISTER", persister, "NEW", name[:at]+"Make"+name[at:]+"()",
		"CHANNEL", channel).Replace(kitFiles["interactive/servers.go"])
	// Require a recent Go in the build constraint, because the lab's go.mod may declare an old one.
	return strings.Replace(text, "//go:build ignore",
		"//go:build go1."+strconv.Itoa(minGoMinorVersion), 1)
}

// requiredImports returns the imports of f that the given types need.
func (h *hooks) requiredImports(f *sourceFile, types string) string {
	var imports []string
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		// Strip trailing digits, because the package in directory tester1 is called tester.
		name := strings.TrimRight(path[strings.LastIndexByte(path, '/')+1:], "0123456789")
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if strings.Contains(types, name+".") {
			imports = append(imports, name+" "+strconv.Quote(h.normalizeImport(path)))
		}
	}
	return strings.Join(imports, "\n\t")
}

// hookTesterSleeps inserts a call after each time.Sleep in the tester, which blocks the tester once
// the user has taken control of the cluster. Tester files are recognized by their import of package
// testing, which students' files lack.
func hookTesterSleeps(f *sourceFile) {
	isTesterFile := false
	for _, spec := range f.syntax.Imports {
		isTesterFile = isTesterFile || spec.Path.Value == `"testing"`
	}
	if !isTesterFile {
		return
	}
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		if statement, ok := node.(*ast.ExprStmt); ok &&
			strings.HasPrefix(f.source(statement), "time.Sleep(") {
			f.insert(statement.End(), "; raftkit.BlockIfTakenOver()")
		}
		return true
	})
}
