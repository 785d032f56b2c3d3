package main

import (
	"os"

	"lab/shardkv1/shardgrp"
	tester "lab/tester1"
)

func main() { tester.InitDaemon(os.Args[1:], shardgrp.NewServer) }
