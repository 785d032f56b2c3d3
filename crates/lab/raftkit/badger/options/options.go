// Package options has the settings of a table.
package options

type TableBuilderOptions struct{}
