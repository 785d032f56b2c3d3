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
)

// The builder itself must compile with Go 1.16 and in modules that declare go 1.13. Otherwise
// students with an old Go would see compiler errors instead of a request to upgrade.

func main() {
	output := flag.String("o", raftOutputFile, "the `file` to write")
	watch := flag.Bool("watch", false, "rebuild on every save and update the open page")
	page := flag.String("page", playgroundURL, "the `URL` of the playground, for -watch")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(),
			"usage: "+exampleCommand+" [-watch] [-o raft.wasm] DIRECTORY")
		flag.PrintDefaults()
	}
	flag.Parse()
	dir := "."
	if flag.NArg() > 0 {
		dir = flag.Arg(0)
	}
	run := buildLab
	if *watch {
		run = func(dir, output string) error { return watchLab(dir, output, *page) }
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
