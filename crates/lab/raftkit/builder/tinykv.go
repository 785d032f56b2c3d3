package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// TinyKV's tests are in two packages, so the kit builds two programs.
const (
	// raftTestPackage is the package with the tests of 2A and 3A, and some of 2B and 2C.
	raftTestPackage = "raft"
	// storeTestPackage is the package with the tests of 2B, 2C and 3B.
	storeTestPackage = "kv/test_raftstore"
	// raftOutputFile is the default output file, and storeOutputFile is the output file for the
	// store tests.
	raftOutputFile  = "raft.wasm"
	storeOutputFile = "store.wasm"
)

// findTinyKVRoot returns the root of the TinyKV module that contains a directory, or "".
func findTinyKVRoot(path string) string {
	dir, err := filepath.Abs(path)
	if err != nil {
		return ""
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return ""
	}
	for _, root := range ancestors(dir) {
		if hasSubdir(root, raftTestPackage) && hasSubdir(root, storeTestPackage) {
			return root
		}
	}
	return ""
}

func hasSubdir(parent, path string) bool {
	info, err := os.Stat(filepath.Join(parent, filepath.FromSlash(path)))
	return err == nil && info.IsDir()
}

// buildTinyKV builds both programs, or only one if path is inside the raft or kv directory.
func buildTinyKV(module, path, output string) error {
	part, err := tinyKVPart(module, path)
	if err != nil {
		return err
	}
	if part != "kv" {
		dir := filepath.Join(module, raftTestPackage)
		if err := buildTestsInDir(dir, output); err != nil || part == raftTestPackage {
			return err
		}
	}
	if part != "kv" || filepath.Base(output) == raftOutputFile {
		output = filepath.Join(filepath.Dir(output), storeOutputFile)
	}
	return buildTestsInDir(filepath.Join(module, filepath.FromSlash(storeTestPackage)), output)
}

// tinyKVPart returns the top-level directory of the module that contains path, or "" for its root.
func tinyKVPart(module, path string) (string, error) {
	resolved, err := filepath.EvalSymlinks(path)
	if err == nil {
		resolved, err = filepath.Abs(resolved)
	}
	if err != nil {
		return "", fmt.Errorf("cannot resolve %s: %w", path, err)
	}
	below := filepath.ToSlash(strings.TrimPrefix(resolved, module))
	return strings.Split(strings.TrimPrefix(below, "/"), "/")[0], nil
}

// isStudentPackage reports whether a TinyKV package is one that the student implements.
func (l *lab) isStudentPackage(pkg goPackage) bool {
	path := l.packagePath(pkg)
	return path == raftTestPackage || path == "kv/raftstore" ||
		strings.HasPrefix(path, "kv/raftstore/")
}

// packagePath returns a package's path within the TinyKV module, or "" if it is outside.
func (l *lab) packagePath(pkg goPackage) string {
	path, err := filepath.Rel(l.tinykv, pkg.Dir)
	if err != nil || strings.HasPrefix(path, "..") {
		return ""
	}
	return filepath.ToSlash(path)
}
