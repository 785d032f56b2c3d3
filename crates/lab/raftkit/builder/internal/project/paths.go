package project

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Portable path handling. Platform differences are passed as parameters, so that the behavior for
// every platform can be tested on any machine.

// replaceDirective returns a replace directive for go.mod. The path is quoted to allow spaces, so
// backslashes are escaped.
func replaceDirective(module, dir string) string {
	return fmt.Sprintf("replace %s => %s", module, strconv.Quote(dir))
}

// joinGOPATH joins directories into a GOPATH. A directory that contains the separator is quoted on
// Windows, and is an error elsewhere.
func joinGOPATH(separator rune, dirs ...string) (string, error) {
	var all []string
	for _, dir := range dirs {
		if strings.ContainsRune(dir, separator) {
			if separator != ';' {
				return "", fmt.Errorf("Go cannot build in %s: rename the directory so that it contains "+
					"no %q", dir, separator)
			}
			dir = `"` + dir + `"`
		}
		all = append(all, dir)
	}
	return strings.Join(all, string(separator)), nil
}

// DisplayPath formats a directory as the student would type it: as a relative path if it is below
// the working directory, and unchanged otherwise.
func DisplayPath(dir string) string {
	here, err := os.Getwd()
	if err != nil {
		return dir
	}
	if resolved, err := filepath.EvalSymlinks(here); err == nil {
		here = resolved
	}
	relative, err := filepath.Rel(here, dir)
	if err != nil || strings.HasPrefix(relative, "..") {
		return dir
	}
	if relative == "." {
		return relative
	}
	return "." + string(filepath.Separator) + relative
}

// Ancestors returns dir and the directories that contain it, innermost first.
func Ancestors(dir string) []string {
	if parent := filepath.Dir(dir); parent != dir {
		return append([]string{dir}, Ancestors(parent)...)
	}
	return []string{dir}
}

// GoFilesIn returns the paths of a directory's Go files, except for the kit itself. An unreadable
// directory has none.
func GoFilesIn(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), ".go") && entry.Name() != "raftkit.go" {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}
