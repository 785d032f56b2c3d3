package project

import (
	"go/ast"
	"os"
	"path/filepath"
)

// The labs that build on Raft test a key/value service: kvraft, shardctrler and shardkv until 2024,
// and then kvraft1/rsm, kvraft1 and shardkv1. Their tests are in the service's directory, and the
// student's Raft is in another.

// isServiceDir reports whether a directory contains a service and its tests. A service is
// recognized by the type names that the lab prescribes: Clerk or, since 2025, RSM.
func isServiceDir(dir string) bool {
	if !hasTests(dir) {
		return false
	}
	files := parseDir(dir)
	return declaresType(files, "Clerk") || declaresType(files, "RSM")
}

func declaresType(files []*ast.File, name string) bool {
	for _, file := range files {
		for _, declared := range file.Decls {
			group, ok := declared.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, spec := range group.Specs {
				if typ, isType := spec.(*ast.TypeSpec); isType && typ.Name.Name == name {
					return true
				}
			}
		}
	}
	return false
}

// findRaftPackageDir returns the directory of the student's Raft among the packages that the tests
// use, or "".
func (l *Lab) findRaftPackageDir() string {
	if l.TinyKVRoot != "" || RaftTypeName(parseDir(l.Dir)) != "" {
		return l.Dir
	}
	for _, pkg := range l.Packages {
		if !coursePackagePattern.MatchString(pkg.ImportPath) &&
			RaftTypeName(parseDir(pkg.Dir)) != "" {
			return pkg.Dir
		}
	}
	return ""
}

// IsServiceLab reports whether the tests are for a service built on Raft.
func (l *Lab) IsServiceLab() bool { return l.RaftDir != l.Dir }

// primaryDirs returns the directories whose files are displayed without a directory prefix.
func (l *Lab) primaryDirs() []string {
	if l.TinyKVRoot == "" {
		return []string{l.Dir, l.RaftDir}
	}
	return []string{filepath.Join(l.TinyKVRoot, RaftTestPackage),
		filepath.Join(l.TinyKVRoot, filepath.FromSlash("kv/raftstore"))}
}

// SourcePaths lists the source files to embed for display in the web app. The student's code can
// span several packages.
func (l *Lab) SourcePaths() ([]string, error) {
	var err error
	files := GoFilesIn(l.Dir)
	isOwn := l.IsStudentPackage
	switch {
	case l.TinyKVRoot != "":
		// The test package belongs to the course, so include only its test files.
		files, err = filepath.Glob(filepath.Join(l.Dir, "*_test.go"))
	case l.IsServiceLab():
		own := l.StudentPackages()
		isOwn = func(pkg GoPackage) bool { return own[pkg.ImportPath] }
	default:
		return files, err
	}
	for _, pkg := range l.Packages {
		if !isOwn(pkg) {
			continue
		}
		for _, name := range pkg.GoFiles {
			files = append(files, filepath.Join(pkg.Dir, name))
		}
	}
	return files, err
}

// DisplayName returns the name under which a file appears in the trace, in panics and in the web
// app. This is the base name of the file. If a file in one of the primaryDirs already has that
// name, or a file in another package of a service, the directory name is added as a prefix.
func (l *Lab) DisplayName(path string) string {
	dir, name := filepath.Split(path)
	for _, first := range l.primaryDirs() {
		if first == filepath.Clean(dir) {
			return name
		}
		if _, err := os.Stat(filepath.Join(first, name)); err == nil {
			return filepath.Base(dir) + "_" + name
		}
	}
	if l.IsServiceLab() && l.countFilesNamed(name) > 1 {
		return filepath.Base(dir) + "_" + name
	}
	return name
}

// countFilesNamed returns the number of the student's packages that have a file with this name.
func (l *Lab) countFilesNamed(name string) (count int) {
	own := l.StudentPackages()
	for _, pkg := range l.Packages {
		for _, file := range pkg.GoFiles {
			if file == name && own[pkg.ImportPath] {
				count++
			}
		}
	}
	return count
}
