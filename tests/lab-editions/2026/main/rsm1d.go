package main

import (
	"os"

	"lab/kvraft1/rsm"
	tester "lab/tester1"
)

func main() { tester.InitDaemon(os.Args[1:], rsm.NewRSMSrv) }
