package main

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// operationCommand returns the command that starts an operation at the given virtual time.
func operationCommand(ms int, verb string, store int, key, value string) string {
	return fmt.Sprintf("@%d=operation %s 1 %d 100 default %x %x", ms, verb, store, key, value)
}

func fromHex(text interface{}) string {
	digits, _ := text.(string)
	data, _ := hex.DecodeString(digits)
	return string(data)
}

// operationOutcomes returns the outcome of each operation, including its error and rows.
func (tr trace) operationOutcomes(t *testing.T) map[int]string {
	all := map[int]string{}
	for _, line := range tr.linesWith("outcome") {
		text := strings.TrimSpace(fmt.Sprint(line["outcome"], " ", fromHex(line["error"])))
		for _, row := range line["rows"].([]interface{}) {
			parts := row.([]interface{})
			text += " " + fromHex(parts[0]) + "=" + fromHex(parts[1])
		}
		all[intField(t, line, "operation")] = text
	}
	return all
}

// dataOnDisk returns the client data on a store's disk before the given virtual time.
func (tr trace) dataOnDisk(t *testing.T, store, ms int) map[string]string {
	data := map[string]string{}
	for _, line := range tr.linesBefore(t, ms) {
		if line["disk"] != float64(store) {
			continue
		}
		for _, row := range line["rows"].([]interface{}) {
			parts := row.([]interface{})
			if key := fromHex(parts[0]); parts[1] == nil {
				delete(data, strings.TrimPrefix(key, "default_"))
			} else if strings.HasPrefix(key, "default_") {
				data[strings.TrimPrefix(key, "default_")] = fromHex(parts[1])
			}
		}
	}
	return data
}

func checkInteractiveStores(t *testing.T, file string) {
	tr := runWasm(t, file, interactiveTestPattern, 1, "RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000",
		operationCommand(500, "put", 0, "a", "1"), operationCommand(1000, "transfer", 2, "",
			""), "@1500=crash 3",
		operationCommand(1600, "put", 0, "b", "2"), operationCommand(1800, "get", 3, "b",
			""), operationCommand(1900, "get", 1, "b", ""),
		operationCommand(2000, "delete", 0, "a", ""), operationCommand(2200, "put", 0, "c",
			"3"), "@2500=restart 3",
		operationCommand(3000, "get", 0, "b", ""), operationCommand(3200, "scan", 0, "",
			""), operationCommand(3400, "scan", 0, "", "c"),
		"@3600=cut 2 1\ncut 2 3", operationCommand(3601, "put", 2, "d", "4"),
		"@9000=end")
	want := map[int]string{1: "done", 2: "done", 3: "done", 4: "down", 5: "refused not leader",
		6: "done", 7: "done", 8: "done b=2", 9: "done b=2 c=3", 10: "done b=2"}
	got := tr.operationOutcomes(t)
	if got[11] == "done" {
		t.Error("a put succeeded without a quorum")
	}
	delete(got, 11)
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%v", got)
	}
	if tr.leaderAt(t, 1500) != 2 || tr.leaderAt(t, 9000) == 2 {
		t.Errorf("unexpected leaders: %d, then %d", tr.leaderAt(t, 1500), tr.leaderAt(t, 9000))
	}
	// The crashed store keeps its old rows until it catches up.
	if got := fmt.Sprint(tr.dataOnDisk(t, 3, 2500),
		tr.dataOnDisk(t, 3, 3600)); got != "map[a:1] map[b:2 c:3]" {
		t.Error(got)
	}
}

// checkInteractiveRegions replaces the peer on store 3, splits the region and restarts the store.
// It verifies the traced regions and the store's data.
func checkInteractiveRegions(t *testing.T, file string) {
	tr := runWasm(t, file, interactiveTestPattern, 1, "RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000",
		operationCommand(500, "put", 0, "a", "1"), operationCommand(900, "remove", 3, "",
			""), operationCommand(1800, "put", 0, "b", "2"),
		operationCommand(2000, "add", 3, "", ""), operationCommand(2500, "split", 0, "",
			""), "@3000=crash 3",
		operationCommand(3600, "put", 0, "c", "3"), "@4000=restart 3", operationCommand(4600,
			"scan", 0, "", ""), "@5500=end")
	want := map[int]string{1: "done", 2: "done", 3: "done", 4: "done", 5: "done", 6: "done",
		7: "done a=1 b=2 c=3"}
	if got := tr.operationOutcomes(t); !reflect.DeepEqual(got, want) {
		t.Errorf("%v", got)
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
	rows := fmt.Sprint(tr.dataOnDisk(t, 3, 1900), tr.dataOnDisk(t, 3, 5500))
	if rows != "map[a:1] map[a:1 b:2 c:3]" {
		t.Error(rows)
	}
}

// checkInteractiveStoreMessages verifies that later messages overtake a held or postponed message.
func checkInteractiveStoreMessages(t *testing.T, file string) {
	settings := []string{"RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=20000"}
	request := runWasm(t, file, interactiveTestPattern, 1, append(settings, "@800=end")...).
		linesWith("takes")[0]
	ms, first := intField(t, request, "us")/1000+1, intField(t, request, "rpc")
	tr := runWasm(t, file, interactiveTestPattern, 1, append(settings,
		fmt.Sprintf("@%d=hold %d\npostpone %d 300000", ms, first, first+1),
		fmt.Sprintf("@%d=release %d", ms+900, first), fmt.Sprintf("@%d=end", ms+1000))...)
	arrived := map[int]int{}
	for _, line := range tr.linesWith("is") {
		if line["is"] == "there" {
			arrived[intField(t, line, "rpc")-first] = (intField(t, line, "us")/1000 - ms) / 100
		}
	}
	second := tr.linesWith("takes")[1]
	due := (intField(t, second, "us") + intField(t, second, "takes")) / 1000
	if arrived[0] != 9 || arrived[1] != (due+300-ms)/100 || len(arrived) < 6 {
		t.Errorf("unexpected arrival times, in units of 100 ms: %v", arrived)
	}
}

// When the user takes over, the tester has disconnected store 1 and is waiting for its first put.
func checkTakeoverStopsStoreTester(t *testing.T, file string) {
	const name, ms = "TestPersistPartition2B", 140
	baseline := runWasm(t, file, name, 1)
	actual := runWasm(t, file, name, 1, fmt.Sprintf("@%d=take-over", ms),
		operationCommand(1000, "put", 0, "x", "7"),
		"@2000=heal 1 2\nheal 2 1\nheal 1 3\nheal 3 1", "@4000=end")
	before := baseline.linesBefore(t, ms)
	if len(trace{lines: before}.linesWith("link")) != 4 ||
		!reflect.DeepEqual(before, actual.linesBefore(t, ms)) {
		t.Errorf("the %d lines before the takeover differ from the original run", len(before))
	}
	for _, line := range actual.lines[len(before):] {
		if at, _ := line["at"].(string); strings.HasPrefix(at, "test_test.go") {
			t.Errorf("tester is still active after the takeover: %v", line)
		}
	}
	if actual.dataOnDisk(t, 2, 2000)["x"] != "7" || actual.dataOnDisk(t, 1, 2000)["x"] != "" ||
		actual.dataOnDisk(t, 1, 4000)["x"] != "7" {
		t.Errorf("%v, then %v", actual.dataOnDisk(t, 1, 2000), actual.dataOnDisk(t, 1, 4000))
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
	tr := runWasm(t, file, interactiveTestPattern, 1, append(settings, "@13000=end")...)
	incarnation := 0
	for _, line := range tr.linesWith("id") {
		if intField(t, line, "id") == 3 && intField(t, line, "incarnation") != incarnation {
			if incarnation = intField(t, line, "incarnation"); line["by"] != nil {
				t.Errorf("a message changed the first state: %v", line)
			}
		}
	}
}
