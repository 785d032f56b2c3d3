package main

// kitFiles holds the sources of the packages that the hooks call, keyed by path within the raftkit
// module.
var kitFiles = map[string]string{}
