package main

import (
	"os"

	kvraft "lab/kvraft1"
	tester "lab/tester1"
)

func main() { tester.InitDaemon(os.Args[1:], kvraft.NewServer) }
