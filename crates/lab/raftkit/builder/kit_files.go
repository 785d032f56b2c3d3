package main

// kitFiles are the packages that the hooks call, by their paths in the module raftkit.
var kitFiles = map[string]string{}
