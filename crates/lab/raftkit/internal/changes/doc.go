// Package changes attributes changes of a server's state to assignments in the student's code.
package changes
