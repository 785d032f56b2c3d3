package project

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"raftkit/builder/internal/source"
)

// coursePackagePattern matches the packages provided by the course.
var coursePackagePattern = regexp.MustCompile(
	`(^|/)(labrpc|labgob|raftapi|tester\d*|sockrpc|porcupine|models\d*|kvtest\d*)$`)

// StudentPackages returns the student's own packages, other than the one under test.
func (l *Lab) StudentPackages() map[string]bool {
	imports := map[string][]string{}
	own := map[string]bool{}
	var todo []string
	for _, pkg := range l.Packages {
		if pkg.Dir == l.Dir {
			todo = append(todo, pkg.Imports...)
		} else if pkg.Module == nil || pkg.Module.Main {
			imports[pkg.ImportPath] = pkg.Imports
		}
	}
	for len(todo) > 0 {
		path := todo[0]
		todo = todo[1:]
		first := strings.Split(path, "/")[0]
		isForeign := l.modfile == "" && strings.Contains(first, ".") && !l.isRelative
		if next, ok := imports[path]; ok && !own[path] && !isForeign &&
			!coursePackagePattern.MatchString(path) {
			own[path] = true
			todo = append(todo, next...)
		}
	}
	return own
}

// NormalizeImport normalizes an import path. Some solutions mix "labrpc" and "../labrpc", which
// would be two distinct packages.
func (l *Lab) NormalizeImport(path string) string {
	if l.isRelative && !strings.ContainsAny(path, "./") {
		if _, err := os.Stat(filepath.Join(l.Dir, "..", path)); err == nil {
			return "../" + path
		}
	}
	return path
}

// SourceDirs returns the directories of the packages that the student can edit, and of go.mod.
func (l *Lab) SourceDirs() []string {
	dirs := []string{l.Dir}
	if module := findModuleRoot(l.Dir); module != "" {
		dirs = append(dirs, module)
	}
	for _, pkg := range l.Packages {
		if pkg.Dir != l.Dir && (pkg.Module == nil || pkg.Module.Main) {
			dirs = append(dirs, pkg.Dir)
		}
	}
	return dirs
}

// IsQuery reports whether a function is the Query method of the controller's client or, since 2025,
// of the controller.
func IsQuery(function *ast.FuncDecl) bool {
	receiver := source.ReceiverType(function)
	if receiver == "ShardCtrler" {
		// Until 2024, this type is the controller's server, whose Query is an RPC handler.
		return function.Name.Name == "Query" && function.Type.Results.NumFields() > 0
	}
	return receiver == "Clerk" && function.Name.Name == "Query"
}

// IsSharded reports whether the service uses a shard controller, and so has several Raft groups.
func (l *Lab) IsSharded() bool {
	if !l.IsServiceLab() {
		return false
	}
	own := l.StudentPackages()
	for _, pkg := range l.Packages {
		if !own[pkg.ImportPath] {
			continue
		}
		for _, function := range source.FunctionsOf(parseDir(pkg.Dir)...) {
			if IsQuery(function) {
				return true
			}
		}
	}
	return false
}
