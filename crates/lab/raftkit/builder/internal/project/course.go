package project

import (
	"go/ast"
	"path/filepath"
	"regexp"
	"strconv"

	"raftkit/builder/internal/source"
)

// testerServiceTypes lists the types in the course's server.go and proxy.go, which have been next
// to the student's files since 2025. Students use these file names too.
var testerServiceTypes = []string{"rfsrv", "Rfproxy", "rsmSrv", "RSMproxy"}

// testerDirPattern matches the directory of the tester since 2025, and its subdirectories.
var testerDirPattern = regexp.MustCompile(`(^|/)(tester\d+(/[^/]+)?|sockrpc)$`)

// IsTesterFile reports whether a file in one of the student's packages belongs to the tests.
func IsTesterFile(file *ast.File) bool {
	for _, name := range testerServiceTypes {
		if declaresType([]*ast.File{file}, name) {
			return true
		}
	}
	return FileImports(file, "testing")
}

// FileImports reports whether a file imports the package with this path.
func FileImports(file *ast.File, path string) bool {
	for _, spec := range file.Imports {
		if spec.Path.Value == strconv.Quote(path) {
			return true
		}
	}
	return false
}

// IsTesterPackage reports whether a package is part of the tester that all labs share since 2025.
// If a later edition renames the tester, it is still the package that starts the processes.
func (l *Lab) IsTesterPackage(pkg GoPackage) bool {
	if pkg.Module != nil && !pkg.Module.Main {
		return false
	}
	return testerDirPattern.MatchString(filepath.ToSlash(pkg.ImportPath)) ||
		pkg.HasImport("testing") && pkg.HasImport("os/exec")
}

// HasImport reports whether the package imports path, not counting its tests.
func (pkg GoPackage) HasImport(path string) bool {
	for _, imported := range pkg.Imports {
		if imported == path {
			return true
		}
	}
	return false
}

// isTesterMethod reports whether a method belongs to the tester's service or its proxy.
func isTesterMethod(function *ast.FuncDecl) bool {
	for _, name := range testerServiceTypes {
		if source.ReceiverType(function) == name {
			return true
		}
	}
	return false
}
