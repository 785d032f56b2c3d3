package main

import (
	"go/ast"
	"path/filepath"
	"strconv"
	"strings"
)

// handFile is the overlay file name of the interactive test.
const handFile = "raftkit_hand_test.go"

// addHandTest adds the interactive test to a Raft package. It depends only on Make and labrpc,
// which all editions of the lab have.
func (h *hooks) addHandTest(files []*sourceFile) error {
	h.hasHand = false
	if h.raft != h.folder || h.missing.hand || h.missing.network {
		return nil
	}
	for _, file := range files {
		for _, function := range file.functions() {
			if text := h.handTest(file, function); text != "" {
				h.hasHand = true
				return h.copyAs(filepath.Join(h.folder, handFile), text)
			}
		}
	}
	return nil
}

// handTest returns the source of the interactive test if function is Make, and "" otherwise.
func (h *hooks) handTest(f *sourceFile, function *ast.FuncDecl) string {
	persister, channel := "", ""
	types := f.signature(function).types
	for _, of := range types {
		switch {
		case strings.HasSuffix(of, "Persister"):
			persister = of
		case strings.Contains(of, "chan "):
			channel = strings.Replace(of, "chan<-", "chan", 1)
		}
	}
	imports := h.importsOf(f, strings.Join(types, " "))
	if function.Recv != nil || function.Name.Name != "Make" || persister == "" || channel == "" ||
		!strings.Contains(imports, "labrpc") {
		return ""
	}
	name := strings.TrimPrefix(persister, "*")
	at := strings.LastIndexByte(name, '.') + 1
	text := strings.NewReplacer("PACKAGE", f.syntax.Name.Name, `"IMPORTS"`, imports,
		"PERSISTER", persister, "NEW", name[:at]+"Make"+name[at:]+"()",
		"CHANNEL", channel).Replace(kitFiles["hand/hand.go"])
	// The lab's go.mod may declare an old Go version.
	return strings.Replace(text, "//go:build ignore", "//go:build go1."+strconv.Itoa(goMin), 1)
}

// importsOf returns the imports of f that the given types need.
func (h *hooks) importsOf(f *sourceFile, types string) string {
	var imports []string
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		// The package in directory tester1 is called tester.
		name := strings.TrimRight(path[strings.LastIndexByte(path, '/')+1:], "0123456789")
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if strings.Contains(types, name+".") {
			imports = append(imports, name+" "+strconv.Quote(h.relative(path)))
		}
	}
	return strings.Join(imports, "\n\t")
}

// hookTesterSleeps makes the tester block after a sleep once the user has taken over. The course's
// files are recognized by their import of testing, which students' files lack.
func hookTesterSleeps(f *sourceFile) {
	isOfTester := false
	for _, spec := range f.syntax.Imports {
		isOfTester = isOfTester || spec.Path.Value == `"testing"`
	}
	if !isOfTester {
		return
	}
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		if statement, ok := node.(*ast.ExprStmt); ok &&
			strings.HasPrefix(f.source(statement), "time.Sleep(") {
			f.insert(statement.End(), "; raftkit.TesterWakes()")
		}
		return true
	})
}
