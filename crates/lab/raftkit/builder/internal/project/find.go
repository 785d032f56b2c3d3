package project

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"

	"raftkit/builder/internal/source"
)

// ExampleCommand is the command that error messages suggest.
const ExampleCommand = "go run raftkit.go"

// maxSearchDepth is the maximum depth at which to search for a Raft package below the given
// directory.
const maxSearchDepth = 5

// FindTestDir returns the absolute path of the directory with the student's Raft or a service built
// on it. If arg is the wrong directory, the error suggests the right one.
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
		return "", fmt.Errorf("directory %s does not exist: pass the one that contains your raft.go, "+
			"for example `%s %s`, or your TinyKV directory",
			arg, ExampleCommand, filepath.FromSlash("./src/raft"))
	}
	if strings.HasSuffix(dir, ".go") {
		dir = filepath.Dir(dir)
	}
	files := parseDir(dir)
	if RaftTypeName(files) != "" {
		return dir, nil
	}
	if isInShardKV1(dir) {
		return "", ErrShardKV1Unsupported
	}
	if isServiceDir(dir, files) {
		return dir, nil
	}
	found := findRaftDirs(dir, maxSearchDepth)
	if len(found) == 0 {
		found = findRaftDirs(filepath.Dir(dir), 1) // try siblings, as for kvraft
	}
	if len(found) == 1 {
		return "", fmt.Errorf("%s has no Raft implementation, but %s has one: run `%s %s`",
			arg, DisplayPath(found[0]), ExampleCommand, DisplayPath(found[0]))
	}
	return "", fmt.Errorf("%s has no Raft implementation (a Make function and a Start method): "+
		"pass the directory that contains your raft.go, for example `%s %s`",
		arg, ExampleCommand, filepath.FromSlash("./src/raft"))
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

var errStopWalk = errors.New("stop walking")

// findRaftDirs returns up to two directories with a Raft package, searching at most the given
// number of levels deep.
func findRaftDirs(dir string, maxDepth int) []string {
	var found []string
	_ = filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err != nil || !info.IsDir() || path == dir {
			return nil
		}
		relative, _ := filepath.Rel(dir, path)
		levels := strings.Count(relative, string(filepath.Separator)) + 1
		if name := info.Name(); levels > maxDepth || name[0] == '.' || name == "vendor" {
			return filepath.SkipDir
		}
		if RaftTypeName(parseDir(path)) != "" {
			found = append(found, path)
		}
		if len(found) > 1 {
			return errStopWalk
		}
		return nil
	})
	return found
}
