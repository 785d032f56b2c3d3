// Package inspect uses reflection to find and read the term, vote, role, log and indexes in a
// student's server, whatever their names and types are.
package inspect
