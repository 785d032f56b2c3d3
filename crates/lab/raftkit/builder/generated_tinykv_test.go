package main

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"
)

// operationCommand returns the command that starts an operation at the given virtual time.
func operationCommand(ms int, verb string, store int, key, value string) string {
	return fmt.Sprintf("@%d=operation %s 1 %d %s %s", ms, verb, store, key, value)
}

func fromHex(text interface{}) string {
	digits, _ := text.(string)
	data, _ := hex.DecodeString(digits)
	return string(data)
}

// answeredRequests returns the client requests that got a response, with the values that they read.
func (tr trace) answeredRequests(t *testing.T) string {
	requests := map[int]string{}
	for _, line := range tr.linesWith("ask") {
		requests[intField(t, line, "ask")] = fmt.Sprint(line["call"], " ", line["key"])
	}
	var answered []string
	for _, line := range tr.linesWith("answer") {
		text := requests[intField(t, line, "answer")]
		if value, ok := line["value"].(string); ok {
			text += "=" + value
		}
		answered = append(answered, text)
	}
	return strings.Join(answered, ", ")
}

func checkGeneratedStores(t *testing.T, file string) {
	tr := runWasm(t, file, generatedTestPattern, 1, "RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000",
		operationCommand(500, "put", 0, "a", "1"),
		operationCommand(1000, "transfer", 2, "", ""),
		"@1500=crash 3",
		operationCommand(1600, "put", 0, "b", "2"),
		operationCommand(1800, "get", 3, "b", ""), // the store is down
		operationCommand(1900, "get", 1, "b", ""), // the store is a follower
		operationCommand(2000, "delete", 0, "a", ""),
		"@2500=restart 3",
		operationCommand(3000, "get", 0, "b", ""),
		operationCommand(3200, "get", 0, "a", ""),
		"@3600=cut 2 1\ncut 2 3",
		operationCommand(3601, "put", 2, "d", "4"), // the leader has no quorum
		"@9000=end")
	if got := tr.answeredRequests(t); got != "Put a, Put b, Delete a, Get b=2, Get a=" {
		t.Error(got)
	}
	if tr.leaderAt(t, 1500) != 2 || tr.leaderAt(t, 9000) == 2 {
		t.Errorf("unexpected leaders: %d, then %d", tr.leaderAt(t, 1500), tr.leaderAt(t, 9000))
	}
}

// checkGeneratedRegions replaces the peer on store 3, splits the region and restarts the store.
// It verifies the traced regions and their data.
func checkGeneratedRegions(t *testing.T, file string) {
	tr := runWasm(t, file, generatedTestPattern, 1, "RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000",
		operationCommand(500, "put", 0, "a", "1"),
		operationCommand(900, "remove", 3, "", ""),
		operationCommand(2000, "add", 3, "", ""),
		operationCommand(2500, "split", 0, "b", ""),
		"@3000=crash 3",
		operationCommand(3600, "put", 0, "c", "3"),
		"@4000=restart 3",
		operationCommand(4600, "get", 0, "a", ""),
		operationCommand(4800, "get", 0, "c", ""),
		"@5500=end")
	if got := tr.answeredRequests(t); got != "Put a, Put c, Get a=1, Get c=3" {
		t.Error(got)
	}
	var saved []string
	for _, line := range tr.linesWith("region") {
		// A replica number modulo 16 is the store ID, so a region's second peer on store 3 is 19.
		if intField(t, line, "region")%16 == 3 {
			saved = append(saved, fmt.Sprintf("%v: %s..%s %v", line["region"], fromHex(line["from"]),
				fromHex(line["to"]), line["members"]))
		}
	}
	regions := "3: .. [1 2 3], 3: .. [1 2], 19: .. [1 2 4], 19: ..b [1 2 4], 3: b.. [6 7 8]"
	if got := strings.Join(saved, ", "); got != regions {
		t.Error(got)
	}
	created := tr.linesWith("creates")
	if last := created[len(created)-1]; fromHex(last["from"]) != "b" || last["in"] != "adopt" {
		t.Errorf("the split should be traced where it creates the peer: %v", last)
	}
}

// checkRestoredStateIsTraced restarts a lagging store many times. Its first traced state must be
// the one from its disk, even if a message arrives before its first tick.
func checkRestoredStateIsTraced(t *testing.T, file string) {
	settings := []string{"RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000"}
	for ms := 1000; ms < 13000; ms += 1000 {
		settings = append(settings, fmt.Sprintf("@%d=crash 3", ms),
			operationCommand(ms+300, "put", 0, "a", "1"), fmt.Sprintf("@%d=restart 3", ms+600))
	}
	tr := runWasm(t, file, generatedTestPattern, 1, append(settings, "@13000=end")...)
	incarnation := 0
	for _, line := range tr.linesWith("id") {
		if intField(t, line, "id") == 3 && intField(t, line, "incarnation") != incarnation {
			if incarnation = intField(t, line, "incarnation"); line["by"] != nil {
				t.Errorf("a message changed the first state: %v", line)
			}
		}
	}
}
