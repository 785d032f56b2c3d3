// Package kitfiles holds the kit's packages that are compiled into the student's program.
package kitfiles

// Sources holds the sources of the packages that the hooks call, keyed by path within the raftkit
// module.
var Sources = map[string]string{}
