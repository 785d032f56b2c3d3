package main

import (
	"errors"
	"go/ast"
	"os"
	"path/filepath"
)

// The labs that build on Raft test a key/value service: kvraft until 2024, then kvraft1 and
// kvraft1/rsm, and until 2024 also shardctrler and shardkv. Their tests are in the service's
// directory, and the student's Raft is in another.

var errShardKV1Unsupported = errors.New("shardkv1, the sharding lab since 2025, is not supported: " +
	"pass raft1, kvraft1 or kvraft1/rsm")

// isServiceDir reports whether a directory contains a service and its tests. A service is
// recognized by the type names that the lab prescribes: Clerk or, since 2025, RSM.
func isServiceDir(dir string, files []*ast.File) bool {
	tests, _ := filepath.Glob(filepath.Join(dir, "*_test.go"))
	return len(tests) > 0 && (declaresType(files, "Clerk") || declaresType(files, "RSM"))
}

// isInShardKV1 reports whether a directory is shardkv1 or one of its packages. In that lab, the
// controller is a client of a key/value server, and groups come and go.
func isInShardKV1(dir string) bool {
	return filepath.Base(dir) == "shardkv1" || filepath.Base(filepath.Dir(dir)) == "shardkv1"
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
func (l *lab) findRaftPackageDir() string {
	if l.tinykv != "" || raftTypeName(parseDir(l.dir)) != "" {
		return l.dir
	}
	for _, pkg := range l.packages {
		if !coursePackagePattern.MatchString(pkg.ImportPath) &&
			raftTypeName(parseDir(pkg.Dir)) != "" {
			return pkg.Dir
		}
	}
	return ""
}

// isServiceLab reports whether the tests are for a service built on Raft.
func (l *lab) isServiceLab() bool { return l.raft != l.dir }

// primaryDirs returns the directories whose files are displayed without a directory prefix.
func (l *lab) primaryDirs() []string {
	if l.tinykv == "" {
		return []string{l.dir, l.raft}
	}
	return []string{filepath.Join(l.tinykv, raftTestPackage),
		filepath.Join(l.tinykv, filepath.FromSlash("kv/raftstore"))}
}

// sourcePaths lists the source files to embed for display in the web app. The student's code can
// span several packages.
func (l *lab) sourcePaths() ([]string, error) {
	files, err := filepath.Glob(filepath.Join(l.dir, "*.go"))
	isOwn := l.isStudentPackage
	switch {
	case l.tinykv != "":
		// The test package belongs to the course, so include only its test files.
		files, err = filepath.Glob(filepath.Join(l.dir, "*_test.go"))
	case l.isServiceLab():
		own := l.studentPackages()
		isOwn = func(pkg goPackage) bool { return own[pkg.ImportPath] }
	default:
		return files, err
	}
	for _, pkg := range l.packages {
		if !isOwn(pkg) {
			continue
		}
		for _, name := range pkg.GoFiles {
			files = append(files, filepath.Join(pkg.Dir, name))
		}
	}
	return files, err
}

// displayName returns the name under which a file appears in the trace, in panics and in the web
// app. This is the base name of the file. If a file in one of the primaryDirs already has that
// name, the directory name is added as a prefix.
func (l *lab) displayName(path string) string {
	dir, name := filepath.Split(path)
	for _, first := range l.primaryDirs() {
		if first == filepath.Clean(dir) {
			return name
		}
		if _, err := os.Stat(filepath.Join(first, name)); err == nil {
			return filepath.Base(dir) + "_" + name
		}
	}
	return name
}
