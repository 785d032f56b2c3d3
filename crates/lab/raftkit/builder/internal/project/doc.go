// Package project finds a student's lab, lists its packages and runs the go command on it.
package project
