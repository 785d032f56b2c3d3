// Package stdpatch patches copies of Go's runtime and standard library.
package stdpatch
