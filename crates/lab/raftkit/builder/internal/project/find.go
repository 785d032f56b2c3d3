package project

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"

	"raftkit/builder/internal/source"
)

// ExampleCommand is the command that error messages suggest.
const ExampleCommand = "go run raftkit.go"

// maxSearchDepth is the maximum depth at which to search for a Raft package below the given
// directory.
const maxSearchDepth = 5

// raftDirNames lists the course's names for the Raft directory, newest first.
var raftDirNames = []string{"raft1", "raft"}

// serviceDirNames lists the directories of the labs that build on Raft, relative to its parent.
var serviceDirNames = []string{"kvraft1/rsm", "kvraft1", "shardkv1", "kvraft", "shardmaster",
	"shardctrler", "shardkv"}

// FindTestDir returns the absolute path of the directory with the student's Raft or a service built
// on it. If arg is neither, it looks for the Raft below arg. An empty arg stands for the working
// directory, and also allows a Raft next to it.
func FindTestDir(arg string) (string, error) {
	dir, err := filepath.Abs(arg)
	if err != nil {
		return "", fmt.Errorf("cannot resolve %s: %w", arg, err)
	}
	// Resolve symlinks, so that the paths match those that the go command reports.
	parent := filepath.Dir(dir)
	dir, err = filepath.EvalSymlinks(dir)
	if err != nil {
		// The student may have passed "raft", but since 2025 the directory is called raft1.
		if found := findRaftDirs(parent, 2); len(found) == 1 {
			return "", fmt.Errorf("directory %s does not exist, but %s contains a Raft: run `%s %s`",
				arg, DisplayPath(found[0]), ExampleCommand, DisplayPath(found[0]))
		}
		return "", fmt.Errorf("directory %s does not exist: run `%s` in your lab's directory",
			arg, ExampleCommand)
	}
	if strings.HasSuffix(dir, ".go") {
		dir = filepath.Dir(dir)
	}
	if RaftTypeName(parseDir(dir)) != "" || isServiceDir(dir) {
		return dir, nil
	}
	if isServiceDir(filepath.Dir(dir)) {
		return filepath.Dir(dir), nil // shardkv1 has the tests of shardgrp and shardctrler
	}
	return searchRaftDir(dir, arg == "")
}

// searchRaftDir returns the only Raft below dir, or else next to it if allowsSibling is true.
func searchRaftDir(dir string, allowsSibling bool) (string, error) {
	found := findRaftDirs(dir, maxSearchDepth)
	if len(found) == 0 {
		found = findRaftDirs(filepath.Dir(dir), 1)
		if len(found) == 1 && !allowsSibling {
			return "", fmt.Errorf("%s has no Raft implementation, but %s has one: run `%s %[2]s`",
				DisplayPath(dir), DisplayPath(found[0]), ExampleCommand)
		}
	}
	switch len(found) {
	case 0:
		return "", fmt.Errorf("found no Raft (a Make function and a Start method) in %s: run the "+
			"kit in your lab's directory, or pass the directory that contains your raft.go", dir)
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("found more than one Raft (%s): choose one, for example with `%s %s`",
		displayPaths(found), ExampleCommand, DisplayPath(found[0]))
}

// LikelyRaftDirs returns where the student's Raft would be by the course's names, given the same
// argument as FindTestDir.
func LikelyRaftDirs(arg string) []string {
	dir, _ := filepath.Abs(arg)
	dirs := []string{dir}
	for _, name := range raftDirNames {
		dirs = append(dirs, filepath.Join(dir, name), filepath.Join(dir, "src", name))
	}
	return dirs
}

// OtherLabsHint tells the student how to test the labs that build on the Raft in dir. It is empty
// if there are none.
func OtherLabsHint(dir string) string {
	if RaftTypeName(parseDir(dir)) == "" {
		return ""
	}
	var labs []string
	for _, name := range serviceDirNames {
		if lab := filepath.Join(filepath.Dir(dir), filepath.FromSlash(name)); isServiceDir(lab) {
			labs = append(labs, lab)
		}
	}
	if len(labs) == 0 {
		return ""
	}
	return "To test a later lab, add its directory to the command: " + displayPaths(labs) + "\n"
}

func displayPaths(dirs []string) string {
	var paths []string
	for _, dir := range dirs {
		paths = append(paths, DisplayPath(dir))
	}
	return strings.Join(paths, ", ")
}

// parseDir parses a directory's non-test files. It ignores errors, which the compiler will
// report.
func parseDir(dir string) []*ast.File {
	var files []*ast.File
	for _, path := range GoFilesIn(dir) {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		if file, _ := parser.ParseFile(token.NewFileSet(), path, nil, 0); file != nil {
			files = append(files, file)
		}
	}
	return files
}

// RaftTypeName returns the name of the student's server type, which is the type with a Start method
// in a package with a Make function. If several types qualify, it prefers the one in the same file
// as Make.
func RaftTypeName(files []*ast.File) string {
	found := ""
	hasMake := false
	for _, file := range files {
		inFile := ""
		makesHere := false
		for _, function := range source.FunctionsOf(file) {
			switch {
			case function.Recv == nil && function.Name.Name == "Make":
				makesHere = true
			case isTesterMethod(function):
			case function.Name.Name == "Start" && function.Type.Params.NumFields() == 1 &&
				function.Type.Results.NumFields() == 3:
				inFile = source.ReceiverType(function)
			}
		}
		hasMake = hasMake || makesHere
		if inFile != "" && (found == "" || makesHere || inFile == "Raft") {
			found = inFile
		}
	}
	if !hasMake {
		return ""
	}
	return found
}

// findRaftDirs returns the directories with a Raft package, searching at most the given number of
// levels deep. If some have the course's name, the others are copies or an older lab.
func findRaftDirs(dir string, maxDepth int) []string {
	var found []string
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() || path == dir {
			return nil
		}
		relative, _ := filepath.Rel(dir, path)
		levels := strings.Count(relative, string(filepath.Separator)) + 1
		if name := entry.Name(); levels > maxDepth || name[0] == '.' || name == "vendor" {
			return filepath.SkipDir
		}
		// The kit may have been started in a home directory, so parse as little as possible.
		if hasTests(path) && RaftTypeName(parseDir(path)) != "" {
			found = append(found, path)
		}
		return nil
	})
	for _, name := range raftDirNames {
		var named []string
		for _, path := range found {
			if filepath.Base(path) == name {
				named = append(named, path)
			}
		}
		if len(named) > 0 {
			return named
		}
	}
	return found
}

func hasTests(dir string) bool {
	for _, path := range GoFilesIn(dir) {
		if strings.HasSuffix(path, "_test.go") {
			return true
		}
	}
	return false
}
