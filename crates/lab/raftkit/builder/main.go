// Raftkit tests your own Raft (MIT 6.824, 6.5840 or TinyKV) in Raft Playground. Save this file in
// your lab's directory, and run it there with Go 1.27 or later:
//
//	go run raftkit.go -watch
//
// It finds your Raft, opens the results in your browser, and retests on every save. To test a later
// lab, add its directory, such as ./kvraft1.
//
// Without -watch, it only writes raft.wasm, which contains your code and the lab's tests. Drop that
// file on the page. For TinyKV, it also writes store.wasm, with the tests of 2B, 2C and 3B.
//
// Nothing in your directory is modified, and nothing is uploaded.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"raftkit/builder/internal/compile"
	"raftkit/builder/internal/project"
	"raftkit/builder/internal/watch"
)

// raftkit.go is this file merged with the builder's packages, so their top-level names must be
// unique across packages. See crates/dev/xtask/src/page/raftkit.rs.
//
// The builder itself must compile with Go 1.16 and in modules that declare go 1.13. Otherwise
// students with an old Go would see compiler errors instead of a request to upgrade.

func main() {
	output := flag.String("o", project.RaftOutputFile, "the `file` to write")
	isWatching := flag.Bool("watch", false, "open the results in a browser, and retest on every save")
	page := flag.String("page", defaultPage(),
		"the `URL` of the page, or the directory of an unpacked release, for -watch")
	isHeadless := flag.Bool("no-open", false, "with -watch, only print the link to the results")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(),
			"usage: "+project.ExampleCommand+" [-watch] [-o raft.wasm] [DIRECTORY]")
		flag.PrintDefaults()
	}
	flag.Parse()
	run := compile.BuildLab
	if *isWatching {
		options := watch.WatchOptions{Page: *page, OpensBrowser: !*isHeadless}
		run = func(dir, output string) error { return watch.Run(dir, output, options) }
	}
	if flag.NArg() > 1 {
		// Options after the directory would be ignored.
		flag.Usage()
		os.Exit(2)
	}
	dir, err := project.ResolveArgument(flag.Arg(0))
	if err == nil {
		err = run(dir, *output)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// The page can be hosted anywhere, so the file that a student downloads ends with init
// functions that say where it came from.
var (
	pageURL    string // set by the page
	releaseDir string // set by a kit that serves the page, whose URL is only temporary
)

// defaultPage returns the release or the site that this file came from, or "".
func defaultPage() string {
	// A release has this file in its directory "lab".
	_, file, _, ok := runtime.Caller(0)
	if release := filepath.Dir(filepath.Dir(file)); ok && watch.IsRelease(release) {
		return release
	}
	if releaseDir != "" {
		return releaseDir
	}
	return pageURL
}
