package raftkit

import (
	"strings"

	"raftkit/hooks/mit"
	"raftkit/hooks/tinykv"
	"raftkit/internal/control"
	"raftkit/internal/sched"
)

// lateReplyDelay is the maximum extra delay of a reply in microseconds, as in labrpc.
const lateReplyDelay = 2_000_000

// executeCommands runs the commands of a fault plan, one per line.
func executeCommands(commands string) {
	for _, text := range strings.Split(commands, "\n") {
		c := control.ParseCommand(text)
		switch {
		case executePlanCommand(c):
		case tinykv.IsGeneratedRun():
			tinykv.ExecuteCommand(c)
		default:
			mit.ExecuteCommand(c)
		}
	}
}

// executePlanCommand runs a command of a fault plan that is the same in both courses. It returns
// false for any other command.
func executePlanCommand(c control.Command) bool {
	switch c.Name {
	case "lose-replies":
		control.LostReplyPermille = c.First
	case "late-replies":
		setLateReplies(c.First > 0)
	default:
		return false
	}
	return true
}

// setLateReplies starts or stops delaying replies. Stopping releases the held replies.
func setLateReplies(isOn bool) {
	sched.MaxExtraDelay = 0
	if isOn {
		sched.MaxExtraDelay = lateReplyDelay
	}
	for _, s := range mit.Running {
		s.NotifyRoleChange()
	}
}
