package main

import (
	"go/ast"
	"path/filepath"
	"strconv"
	"strings"
)

// handFile is where Go believes the test to be in which a person drives the servers.
const handFile = "raftkit_hand_test.go"

// addHandTest adds this test to those of a Raft. It needs only Make and labrpc, as in all editions.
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

// handTest gives the text of the test, if this function is Make.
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
	// The lab's go.mod may name an old Go.
	return strings.Replace(text, "//go:build ignore", "//go:build go1."+strconv.Itoa(goMin), 1)
}

// importsOf gives the imports of a file that some types need.
func (h *hooks) importsOf(f *sourceFile, types string) string {
	var imports []string
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		// The package in the folder tester1 is called tester.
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

// hookTesterSleeps lets a tester fall silent when a person takes his servers over. The files of the
// course import testing, and those of students do not.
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
