// Package host is the interface to the program that runs the WebAssembly module.
package host
