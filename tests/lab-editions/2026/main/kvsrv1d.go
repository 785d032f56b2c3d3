package main

import (
	"os"

	kvsrv "lab/kvsrv1"
	tester "lab/tester1"
)

func main() { tester.InitDaemon(os.Args[1:], kvsrv.StartKVServer) }
