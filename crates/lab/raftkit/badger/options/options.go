// Package options is a stub for Badger's table options.
package options

type TableBuilderOptions struct{}
