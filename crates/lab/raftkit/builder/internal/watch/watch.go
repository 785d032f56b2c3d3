// Package watch rebuilds a lab on every save and serves the program to the page.
package watch

import (
	"crypto/sha256"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"raftkit/builder/internal/compile"
	"raftkit/builder/internal/kitfiles"
	"raftkit/builder/internal/project"
)

// watchPollInterval is the interval between checks for changed files. The standard library has no
// file notifications. A build starts once the files are unchanged for one interval, so that saving
// several files causes one build.
const watchPollInterval = 100 * time.Millisecond

// A watcher rebuilds the tests in one directory whenever their sources change.
type watcher struct {
	dir, output string
	server      *watchServer
	dirs        []string // the directories with the sources
	stamp       string   // the result of sourceStamp when the latest build started
}

// WatchOptions says where to show the results.
type WatchOptions struct {
	Page         string // the page's URL, or the directory of a release
	OpensBrowser bool
}

// Run serves the builds of a lab to the page. It returns only on failure.
func Run(path, output string, options WatchOptions) error {
	dir, output, err := findTarget(path, output)
	if err != nil {
		return err
	}
	server, err := startWatchServer(options.Page, dir)
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "Watching %s (press Ctrl+C to stop). The results are at:\n\n\t%s\n\n"+
		"%sThe first build takes about a minute.\n", project.DisplayPath(dir), server.link,
		otherTargetsHint(dir))
	if options.OpensBrowser {
		go server.openPage(openBrowser)
	}
	w := &watcher{dir: dir, output: output, server: server, dirs: []string{dir}}
	for {
		w.build()
		w.waitForChange(func() { time.Sleep(watchPollInterval) })
	}
}

// findTarget returns the directory with the tests, and the file to write. The page shows one
// program at a time, so for TinyKV, it is the Raft-only tests unless path is in kv.
func findTarget(path, output string) (string, string, error) {
	module := project.FindTinyKVRoot(path)
	if module == "" {
		dir, err := project.FindTestDir(path)
		return dir, output, preferSyntaxError(err, project.LikelyRaftDirs(path))
	}
	switch part, err := project.TinyKVPart(module, path); {
	case err != nil:
		return "", "", err
	case part == "kv":
		if filepath.Base(output) == project.RaftOutputFile {
			output = filepath.Join(filepath.Dir(output), project.StoreOutputFile)
		}
		return filepath.Join(module, filepath.FromSlash(project.StoreTestPackage)), output, nil
	}
	return filepath.Join(module, project.RaftTestPackage), output, nil
}

// otherTargetsHint tells the student how to watch the tests that follow those in dir.
func otherTargetsHint(dir string) string {
	module := project.FindTinyKVRoot(dir)
	if module == "" || filepath.Base(dir) != project.RaftTestPackage {
		return project.OtherLabsHint(dir)
	}
	return fmt.Sprintf("To test the store (2B, 2C and 3B), add %s to the command.\n",
		project.DisplayPath(filepath.Join(module, "kv")))
}

// waitForChange returns once the sources differ from those of the latest build, and have not
// changed during one pause.
func (w *watcher) waitForChange(pause func()) {
	for previous := w.stamp; ; pause() {
		current := sourceStamp(w.dirs)
		if current != w.stamp && current == previous {
			return
		}
		previous = current
	}
}

// build builds the tests and publishes the program or the error.
func (w *watcher) build() {
	start := time.Now()
	w.server.update(func(status *watchStatus) { status.IsBuilding = true })
	w.stamp = sourceStamp(w.dirs)
	program, _, err := compile.BuildProgram(w.dir, w.output, func(l *project.Lab) {
		if dirs := l.SourceDirs(); !reflect.DeepEqual(dirs, w.dirs) {
			w.dirs, w.stamp = dirs, sourceStamp(dirs)
		}
	})
	id := sourceHash(w.dirs)
	if sourceStamp(w.dirs) != w.stamp {
		// The result is outdated, and may mix two versions of the code.
		w.stamp = ""
		return
	}
	if err != nil {
		err = preferSyntaxError(err, w.dirs)
		fmt.Fprintln(os.Stderr, err)
		w.server.update(func(status *watchStatus) {
			status.IsBuilding = false
			status.Error = err.Error()
		})
		return
	}
	w.server.update(func(status *watchStatus) {
		status.IsBuilding = false
		status.Error = ""
		status.Program = &builtProgram{ID: id, Name: filepath.Base(w.output),
			Time: time.Now().Format("15:04"), content: program}
	})
	fmt.Fprintf(os.Stderr, "Built %s in %.1f s.\n", w.output, time.Since(start).Seconds())
}

// sourceFilesIn lists the files that affect a build. Like the go command, it ignores names that
// start with a dot or an underscore, such as the lock files of editors.
func sourceFilesIn(dirs []string) (paths []string) {
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir)
		for _, entry := range entries {
			name := entry.Name()
			isSource := strings.HasSuffix(name, ".go") || name == "go.mod" || name == "go.sum"
			if isSource && name[0] != '.' && name[0] != '_' {
				paths = append(paths, filepath.Join(dir, name))
			}
		}
	}
	return paths
}

// sourceStamp returns a string that changes when a source file is saved, added or removed.
func sourceStamp(dirs []string) string {
	var stamp strings.Builder
	for _, path := range sourceFilesIn(dirs) {
		if info, err := os.Stat(path); err == nil {
			fmt.Fprintln(&stamp, path, info.Size(), info.ModTime().UnixNano())
		}
	}
	return stamp.String()
}

// sourceHash identifies a build by its inputs, so that the page keeps its results when the kit
// restarts or a file is saved without changes. The program itself contains a temporary path.
func sourceHash(dirs []string) string {
	hash := sha256.New()
	fmt.Fprint(hash, kitfiles.Sources)
	for _, path := range sourceFilesIn(dirs) {
		text, _ := os.ReadFile(path)
		fmt.Fprintf(hash, "%q %d %s", path, len(text), text)
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// preferSyntaxError replaces err with the first syntax error in dirs, if there is one. The kit
// cannot find Raft in a file that does not parse, and would report a wrong directory.
func preferSyntaxError(err error, dirs []string) error {
	if err == nil {
		return nil
	}
	for _, path := range sourceFilesIn(dirs) {
		if text, readErr := os.ReadFile(path); readErr == nil && strings.HasSuffix(path, ".go") {
			_, syntaxErr := parser.ParseFile(token.NewFileSet(), project.DisplayPath(path), text, 0)
			if syntaxErr != nil {
				return fmt.Errorf("Fix this syntax error:\n%w", syntaxErr)
			}
		}
	}
	return err
}
