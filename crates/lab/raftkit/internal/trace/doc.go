// Package trace formats trace lines and passes them to the host.
package trace
