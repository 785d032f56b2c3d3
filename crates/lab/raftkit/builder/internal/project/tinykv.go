package project

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// TinyKV's tests are in two packages, so the kit builds two programs.
const (
	// RaftTestPackage is the package with the tests of 2A and 3A, and some of 2B and 2C.
	RaftTestPackage = "raft"
	// StoreTestPackage is the package with the tests of 2B, 2C and 3B.
	StoreTestPackage = "kv/test_raftstore"
	// RaftOutputFile is the default output file, and StoreOutputFile is the output file for the
	// store tests.
	RaftOutputFile  = "raft.wasm"
	StoreOutputFile = "store.wasm"
)

// FindTinyKVRoot returns the root of the TinyKV module that contains a directory, or "".
func FindTinyKVRoot(path string) string {
	dir, err := filepath.Abs(path)
	if err != nil {
		return ""
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return ""
	}
	for _, root := range Ancestors(dir) {
		if isTinyKVRoot(root) {
			return root
		}
	}
	return ""
}

func isTinyKVRoot(dir string) bool {
	return hasSubdir(dir, RaftTestPackage) && hasSubdir(dir, StoreTestPackage)
}

func hasSubdir(parent, path string) bool {
	info, err := os.Stat(filepath.Join(parent, filepath.FromSlash(path)))
	return err == nil && info.IsDir()
}

// TinyKVPart returns the top-level directory of the module that contains path, or "" for its root.
func TinyKVPart(module, path string) (string, error) {
	resolved, err := filepath.Abs(path)
	if err == nil {
		resolved, err = filepath.EvalSymlinks(resolved)
	}
	if err != nil {
		return "", fmt.Errorf("cannot resolve %s: %w", path, err)
	}
	below := filepath.ToSlash(strings.TrimPrefix(resolved, module))
	return strings.Split(strings.TrimPrefix(below, "/"), "/")[0], nil
}

// IsStudentPackage reports whether a TinyKV package is one that the student implements.
func (l *Lab) IsStudentPackage(pkg GoPackage) bool {
	path := l.PackagePath(pkg)
	return path == RaftTestPackage || path == "kv/raftstore" ||
		strings.HasPrefix(path, "kv/raftstore/")
}

// PackagePath returns a package's path within the TinyKV module, or "" if it is outside.
func (l *Lab) PackagePath(pkg GoPackage) string {
	path, err := filepath.Rel(l.TinyKVRoot, pkg.Dir)
	if err != nil || strings.HasPrefix(path, "..") {
		return ""
	}
	return filepath.ToSlash(path)
}
