// Raftkit builds the tests of your own Raft (MIT 6.824 or 6.5840) for Raft Playground. Save this
// file next to the directory with your raft.go, and run it with Go 1.24 or later:
//
//	go run raftkit.go ./raft
//
// It writes raft.wasm, which contains your code and the lab's tests. Drop that file on the page.
// For TinyKV, it also writes store.wasm, which contains the tests of 2B, 2C and 3B.
//
// With -watch before the directory, it rebuilds on every save and updates the open page.
//
// Nothing in your directory is modified, and nothing is uploaded.
package main

import (
	"flag"
	"fmt"
	"os"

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
	isWatching := flag.Bool("watch", false, "rebuild on every save and update the open page")
	page := flag.String("page", playgroundURL, "the `URL` of the playground, for -watch")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(),
			"usage: "+project.ExampleCommand+" [-watch] [-o raft.wasm] DIRECTORY")
		flag.PrintDefaults()
	}
	flag.Parse()
	dir := "."
	if flag.NArg() > 0 {
		dir = flag.Arg(0)
	}
	run := compile.BuildLab
	if *isWatching {
		run = func(dir, output string) error { return watch.Run(dir, output, *page) }
	}
	if flag.NArg() > 1 {
		// Options after the directory would be ignored.
		flag.Usage()
		os.Exit(2)
	}
	if err := run(dir, *output); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// playgroundURL is the default of -page. The page appends an init function that sets it when the
// student downloads the kit, because the playground can be hosted anywhere.
var playgroundURL string
