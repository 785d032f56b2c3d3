package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
)

const example = "go run raftkit.go"

// levelsMax is the maximum depth at which to search for a Raft package below the given directory.
const levelsMax = 5

// findTests returns the absolute path of the directory with the student's Raft or a service built
// on it. If named is the wrong directory, the error suggests the right one.
func findTests(named string) (string, error) {
	folder, err := filepath.Abs(named)
	if err != nil {
		return "", err
	}
	// The go command resolves symlinks in file names.
	above := filepath.Dir(folder)
	folder, err = filepath.EvalSymlinks(folder)
	if err != nil {
		// Since 2025, the directory is called raft1.
		if found := raftsBelow(above, 2); len(found) == 1 {
			return "", fmt.Errorf("there is no folder %s, but %s has a Raft: run `%s %s`",
				named, shown(found[0]), example, shown(found[0]))
		}
		return "", fmt.Errorf("there is no folder %s: name the one with your raft.go, "+
			"for example `%s %s`, or that of your TinyKV", named, example, filepath.FromSlash("./src/raft"))
	}
	if strings.HasSuffix(folder, ".go") {
		folder = filepath.Dir(folder)
	}
	files := parseFolder(folder)
	if raftType(files) != "" {
		return folder, nil
	}
	if isService(folder, files) {
		if hasShards(folder) {
			return "", errShards
		}
		return folder, nil
	}
	found := raftsBelow(folder, levelsMax)
	if len(found) == 0 {
		found = raftsBelow(filepath.Dir(folder), 1) // try siblings, as for kvraft
	}
	if len(found) == 1 {
		return "", fmt.Errorf("%s has no Raft, but %s has one: run `%s %s`",
			named, shown(found[0]), example, shown(found[0]))
	}
	return "", fmt.Errorf("%s has no Raft, which is a function Make and a method Start: "+
		"name the folder with your raft.go, for example `%s %s`",
		named, example, filepath.FromSlash("./src/raft"))
}

// parseFolder parses a directory's non-test files. It ignores errors, which the compiler will
// report.
func parseFolder(folder string) []*ast.File {
	entries, _ := os.ReadDir(folder)
	var files []*ast.File
	for _, entry := range entries {
		name := entry.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		path := filepath.Join(folder, name)
		if file, _ := parser.ParseFile(token.NewFileSet(), path, nil, 0); file != nil {
			files = append(files, file)
		}
	}
	return files
}

// raftType returns the name of the student's server type: the one with a Start method, in a package
// with a Make function. If there are several, it prefers the one in the same file as Make.
func raftType(files []*ast.File) string {
	found, hasMake := "", false
	for _, file := range files {
		inFile, makesHere := "", false
		for _, function := range functionsOf(file) {
			switch {
			case function.Recv == nil && function.Name.Name == "Make":
				makesHere = true
			case function.Name.Name == "Start" && function.Type.Params.NumFields() == 1 &&
				function.Type.Results.NumFields() == 3:
				inFile = receiver(function)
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

var errEnough = errors.New("two are enough")

// raftsBelow returns up to two directories with a Raft package, searching at most the given number
// of levels deep.
func raftsBelow(folder string, most int) []string {
	var found []string
	_ = filepath.Walk(folder, func(path string, info os.FileInfo, err error) error {
		if err != nil || !info.IsDir() || path == folder {
			return nil
		}
		relative, _ := filepath.Rel(folder, path)
		levels := strings.Count(relative, string(filepath.Separator)) + 1
		if name := info.Name(); levels > most || name[0] == '.' || name == "vendor" {
			return filepath.SkipDir
		}
		if raftType(parseFolder(path)) != "" {
			found = append(found, path)
		}
		if len(found) > 1 {
			return errEnough
		}
		return nil
	})
	return found
}
