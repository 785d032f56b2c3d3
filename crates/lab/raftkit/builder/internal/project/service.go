package project

import (
	"errors"
	"go/ast"
	"os"
	"path/filepath"
)

// The labs that build on Raft test a key/value service: kvraft until 2024, then kvraft1 and
// kvraft1/rsm, and until 2024 also shardctrler and shardkv. Their tests are in the service's
// directory, and the student's Raft is in another.

// ErrShardKV1Unsupported is returned for the directories of the sharding lab since 2025.
var ErrShardKV1Unsupported = errors.New("shardkv1, the sharding lab since 2025, is not supported: " +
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
	files, err := filepath.Glob(filepath.Join(l.Dir, "*.go"))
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
// name, the directory name is added as a prefix.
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
	return name
}
