package instrument

import (
	"go/ast"
	"path/filepath"
	"strconv"
	"strings"

	"raftkit/builder/internal/kitfiles"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/source"
)

// GeneratedTestFile is the overlay file name of the test that follows a fault plan.
const GeneratedTestFile = "raftkit_generated_test.go"

// addGeneratedTest adds the generated test to a Raft package. It depends only on Make and
// labrpc, which all editions of the lab have.
func (h *hooks) addGeneratedTest(files []*source.File) {
	h.CanGenerate = false
	if h.RaftDir != h.Dir || h.disabled.generated || len(h.missingFeatures(networkFeatures)) > 0 {
		return
	}
	for _, file := range files {
		for _, function := range file.Functions() {
			if text := h.generatedTestSource(file, function); text != "" {
				h.CanGenerate = true
				h.addFile(filepath.Join(h.Dir, GeneratedTestFile), text)
				return
			}
		}
	}
}

// generatedTestSource returns the source of the generated test if function is Make, and ""
// otherwise.
func (h *hooks) generatedTestSource(f *source.File, function *ast.FuncDecl) string {
	if function.Recv != nil || function.Name.Name != "Make" {
		return ""
	}
	var persister, channel string
	types := f.Signature(function).Types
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
	text := strings.NewReplacer("PACKAGE", f.Syntax.Name.Name, `"IMPORTS"`, imports,
		"PERSISTER", persister, "NEW", name[:at]+"Make"+name[at:]+"()",
		"CHANNEL", channel).Replace(kitfiles.Sources["templates/servers.go"])
	// Require a recent Go in the build constraint, because the lab's go.mod may declare an old one.
	return strings.Replace(text, "//go:build ignore",
		"//go:build go1."+strconv.Itoa(project.MinGoMinorVersion), 1)
}

// requiredImports returns the imports of f that the given types need.
func (h *hooks) requiredImports(f *source.File, types string) string {
	var imports []string
	for _, spec := range f.Syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		// Strip trailing digits, because the package in directory tester1 is called tester.
		name := strings.TrimRight(path[strings.LastIndexByte(path, '/')+1:], "0123456789")
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if strings.Contains(types, name+".") {
			imports = append(imports, name+" "+strconv.Quote(h.NormalizeImport(path)))
		}
	}
	return strings.Join(imports, "\n\t")
}
