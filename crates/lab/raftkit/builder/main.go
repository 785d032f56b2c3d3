// Raftkit builds the tests of your own Raft (MIT 6.824 or 6.5840) for the page Raft Playground.
// Save this file beside the folder with your raft.go, and run it with Go 1.24 or newer:
//
//	go run raftkit.go ./raft
//
// It writes raft.wasm, which has your code and the lab's tests in it. Drop that file on the page.
// In the folder of a TinyKV, it also writes store.wasm, with the tests of 2B, 2C and 3B.
// Nothing in your folder changes, and this program sends nothing anywhere.
package main

import (
	"flag"
	"fmt"
	"os"
)

// The builder itself must compile with Go 1.16 and for modules of `go 1.13`. Otherwise students
// with an old Go would see the compiler's errors, and not that they need a newer one.

func main() {
	output := flag.String("o", raftOutput, "the `file` to write")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(), "usage: "+example+" [-o raft.wasm] FOLDER")
		flag.PrintDefaults()
	}
	flag.Parse()
	folder := "."
	if flag.NArg() > 0 {
		folder = flag.Arg(0)
	}
	if err := build(folder, *output); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
