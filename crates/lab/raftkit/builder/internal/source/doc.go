// Package source parses Go files and edits them without changing their line numbers.
package source
