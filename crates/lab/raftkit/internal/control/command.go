package control

import (
	"strconv"
	"strings"

	"raftkit/internal/host"
)

// A Command is one line of input from the user or a fault plan, such as "cut 1 2".
type Command struct {
	Name      string
	Arguments string // the text after the name
	Text      string // the text after the first argument
	// First and Second are the values of the first argument and of Text, or 0 if they are not numbers.
	First, Second int
}

// ParseCommand splits a line of input.
func ParseCommand(text string) (c Command) {
	var first string
	c.Name, c.Arguments, _ = strings.Cut(text, " ")
	first, c.Text, _ = strings.Cut(c.Arguments, " ")
	c.First, _ = strconv.Atoi(first)
	c.Second, _ = strconv.Atoi(c.Text)
	return c
}

// maxServers is the maximum number of servers in interactive mode.
const maxServers = 9

// RequestedServers returns the number of servers or stores that the user requested.
func RequestedServers() int {
	return min(max(host.IntFromEnv("RAFTKIT_SERVERS", 5), 1), maxServers)
}
