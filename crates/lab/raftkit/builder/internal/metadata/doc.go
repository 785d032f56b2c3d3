// Package metadata describes a program and its tests in a WebAssembly custom section.
package metadata
