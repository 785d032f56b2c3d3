package main

import (
	"os"

	raft "lab/raft1"
	tester "lab/tester1"
)

func main() { tester.InitDaemon(os.Args[1:], raft.NewRfsrv) }
