package project

import (
	"fmt"
	"os"
	"path/filepath"
)

// maxTinyKVDepth is the maximum depth at which to search for TinyKV below the working directory.
const maxTinyKVDepth = 2

// ResolveArgument returns the directory that the kit's argument stands for. The documented commands
// name a lab relative to the directory that contains all labs, such as ./shardkv1 or ./kv, but
// students run them anywhere in their repository. Any other argument is returned unchanged.
func ResolveArgument(arg string) (string, error) {
	if _, err := os.Stat(arg); err == nil || filepath.IsAbs(arg) {
		return arg, nil
	}
	here, err := filepath.Abs(".")
	if err == nil {
		here, err = filepath.EvalSymlinks(here)
	}
	if err != nil {
		return "", fmt.Errorf("cannot resolve the working directory: %w", err)
	}
	var found []string
	for _, root := range findCourseRoots(here) {
		// Without an argument, the working directory selects the lab, unless TinyKV is below it.
		isTinyKVBelow := len(root) > len(here) && isTinyKVRoot(root)
		if hasSubdir(root, arg) && (arg != "" || isTinyKVBelow) {
			found = append(found, filepath.Join(root, arg))
		}
	}
	switch len(found) {
	case 0:
		return arg, nil
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("found more than one lab (%s): choose one, for example with `%s %s`",
		displayPaths(found), ExampleCommand, DisplayPath(found[0]))
}

// findCourseRoots returns the directories that contain a course's labs: the one that encloses dir,
// or else those below dir.
func findCourseRoots(dir string) (roots []string) {
	if root := FindTinyKVRoot(dir); root != "" {
		return []string{root}
	}
	for _, parent := range Ancestors(dir) {
		for _, root := range []string{parent, filepath.Join(parent, "src")} {
			if hasSubdir(root, "labrpc") {
				return []string{root}
			}
		}
		if hasSubdir(parent, ".git") {
			break
		}
	}
	for _, raft := range findRaftDirs(dir, maxSearchDepth) {
		roots = append(roots, filepath.Dir(raft))
	}
	if len(roots) == 0 {
		return findTinyKVRootsBelow(dir, maxTinyKVDepth)
	}
	return roots
}

func findTinyKVRootsBelow(dir string, maxDepth int) (roots []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		switch path := filepath.Join(dir, entry.Name()); {
		case !entry.IsDir() || entry.Name()[0] == '.':
		case isTinyKVRoot(path):
			roots = append(roots, path)
		case maxDepth > 1:
			roots = append(roots, findTinyKVRootsBelow(path, maxDepth-1)...)
		}
	}
	return roots
}
