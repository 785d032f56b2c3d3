package control

import (
	"strconv"
	"strings"

	"raftkit/internal/host"
)

// A Command is one line of input from a fault plan, such as "cut 1 2".
type Command struct {
	Name      string
	Arguments string // the text after the name
	// First and Second are the values of the arguments, or 0 if they are not numbers.
	First, Second int
}

// ParseCommand splits a line of input.
func ParseCommand(text string) (c Command) {
	c.Name, c.Arguments, _ = strings.Cut(text, " ")
	first, second, _ := strings.Cut(c.Arguments, " ")
	c.First, _ = strconv.Atoi(first)
	c.Second, _ = strconv.Atoi(second)
	return c
}

// maxServers is the maximum number of servers in a generated run.
const maxServers = 9

// RequestedServers returns the number of servers or stores that the plan requested.
func RequestedServers() int {
	return min(max(host.IntFromEnv("RAFTKIT_SERVERS", 5), 1), maxServers)
}

// A Direction identifies a one-way link by the IDs of its servers or stores.
type Direction struct{ From, To int }
