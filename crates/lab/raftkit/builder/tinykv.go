package main

import (
	"os"
	"path/filepath"
	"strings"
)

// TinyKV is a course whose module has a whole store. Its tests are in two packages, so it becomes
// two programs.
const (
	// raftTests has the tests of 2A and 3A, and a part of 2B and 2C.
	raftTests = "raft"
	// storeTests has those of 2B, 2C and 3B.
	storeTests = "kv/test_raftstore"
	// raftOutput is the file that the kit writes if the student names none, and storeOutput the one
	// with the tests of the store.
	raftOutput  = "raft.wasm"
	storeOutput = "store.wasm"
)

// findTinyKV gives the folder of the TinyKV that has this folder, or "".
func findTinyKV(named string) string {
	folder, err := filepath.Abs(named)
	if err != nil {
		return ""
	}
	if folder, err = filepath.EvalSymlinks(folder); err != nil {
		return ""
	}
	for {
		if isFolder(folder, raftTests) && isFolder(folder, storeTests) {
			return folder
		}
		if folder == filepath.Dir(folder) {
			return ""
		}
		folder = filepath.Dir(folder)
	}
}

func isFolder(parent, path string) bool {
	info, err := os.Stat(filepath.Join(parent, filepath.FromSlash(path)))
	return err == nil && info.IsDir()
}

// buildTinyKV builds both programs, or one of them if the student named a folder below.
func buildTinyKV(module, named, output string) error {
	below, err := filepath.EvalSymlinks(named)
	if err == nil {
		below, err = filepath.Abs(below)
	}
	if err != nil {
		return err
	}
	below = strings.TrimPrefix(filepath.ToSlash(strings.TrimPrefix(below, module)), "/")
	part := strings.SplitN(below, "/", 2)[0]
	if part != "kv" {
		folder := filepath.Join(module, raftTests)
		if err := buildFolder(folder, output); err != nil || part == raftTests {
			return err
		}
	}
	if part != "kv" || filepath.Base(output) == raftOutput {
		output = filepath.Join(filepath.Dir(output), storeOutput)
	}
	return buildFolder(filepath.Join(module, filepath.FromSlash(storeTests)), output)
}

// isOfStudent tells whether the student writes this package of a TinyKV.
func (l *lab) isOfStudent(one goPackage) bool {
	path := l.pathIn(one)
	return path == raftTests || path == "kv/raftstore" || strings.HasPrefix(path, "kv/raftstore/")
}

// pathIn gives the path of a package in the module of a TinyKV, or "" if it is another module's.
func (l *lab) pathIn(one goPackage) string {
	path, err := filepath.Rel(l.tinykv, one.Dir)
	if err != nil || strings.HasPrefix(path, "..") {
		return ""
	}
	return filepath.ToSlash(path)
}
