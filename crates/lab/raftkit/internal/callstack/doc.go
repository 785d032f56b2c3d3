// Package callstack captures call stacks and resolves them to locations in the student's code.
package callstack
