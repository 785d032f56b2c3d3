package main

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// ask returns the command that starts an operation at the given virtual time.
func ask(ms int, verb string, store int, key, value string) string {
	return fmt.Sprintf("@%d=operation %s 1 %d 100 default %x %x", ms, verb, store, key, value)
}

func fromHex(text interface{}) string {
	digits, _ := text.(string)
	data, _ := hex.DecodeString(digits)
	return string(data)
}

// outcomes returns the outcome of each operation, including its error and rows.
func (tr trace) outcomes(t *testing.T) map[int]string {
	all := map[int]string{}
	for _, line := range tr.with("outcome") {
		text := strings.TrimSpace(fmt.Sprint(line["outcome"], " ", fromHex(line["error"])))
		for _, row := range line["rows"].([]interface{}) {
			parts := row.([]interface{})
			text += " " + fromHex(parts[0]) + "=" + fromHex(parts[1])
		}
		all[number(t, line, "operation")] = text
	}
	return all
}

// data returns the client data on a store's disk before the given virtual time.
func (tr trace) data(t *testing.T, store, ms int) map[string]string {
	data := map[string]string{}
	for _, line := range tr.until(t, ms) {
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

func checkStoresByHand(t *testing.T, file string) {
	tr := run(t, file, handTest, 1, "RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000",
		ask(500, "put", 0, "a", "1"), ask(1000, "transfer", 2, "", ""), "@1500=crash 3",
		ask(1600, "put", 0, "b", "2"), ask(1800, "get", 3, "b", ""), ask(1900, "get", 1, "b", ""),
		ask(2000, "delete", 0, "a", ""), ask(2200, "put", 0, "c", "3"), "@2500=restart 3",
		ask(3000, "get", 0, "b", ""), ask(3200, "scan", 0, "", ""), ask(3400, "scan", 0, "", "c"),
		"@3600=cut 2 1\ncut 2 3", ask(3601, "put", 2, "d", "4"),
		"@9000=end")
	want := map[int]string{1: "done", 2: "done", 3: "done", 4: "down", 5: "refused not leader",
		6: "done", 7: "done", 8: "done b=2", 9: "done b=2 c=3", 10: "done b=2"}
	got := tr.outcomes(t)
	if got[11] == "done" {
		t.Error("a put without a quorum is done")
	}
	delete(got, 11)
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%v", got)
	}
	if tr.leaderAt(t, 1500) != 2 || tr.leaderAt(t, 9000) == 2 {
		t.Errorf("%d leads, then %d", tr.leaderAt(t, 1500), tr.leaderAt(t, 9000))
	}
	// The crashed store keeps its old rows until it catches up.
	if got := fmt.Sprint(tr.data(t, 3, 2500), tr.data(t, 3, 3600)); got != "map[a:1] map[b:2 c:3]" {
		t.Error(got)
	}
}

// Store 3's peer is removed and a new one is added. Then the region splits and the store restarts.
func checkRegionsByHand(t *testing.T, file string) {
	tr := run(t, file, handTest, 1, "RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=2000",
		ask(500, "put", 0, "a", "1"), ask(900, "remove", 3, "", ""), ask(1800, "put", 0, "b", "2"),
		ask(2000, "add", 3, "", ""), ask(2500, "split", 0, "", ""), "@3000=crash 3",
		ask(3600, "put", 0, "c", "3"), "@4000=restart 3", ask(4600, "scan", 0, "", ""), "@5500=end")
	want := map[int]string{1: "done", 2: "done", 3: "done", 4: "done", 5: "done", 6: "done",
		7: "done a=1 b=2 c=3"}
	if got := tr.outcomes(t); !reflect.DeepEqual(got, want) {
		t.Errorf("%v", got)
	}
	var saved []string
	for _, line := range tr.with("members") {
		// The second peer of a region on store 3 is number 19.
		if number(t, line, "region")%16 == 3 {
			saved = append(saved, fmt.Sprintf("%v: %s..%s %v", line["region"], fromHex(line["from"]),
				fromHex(line["to"]), line["members"]))
		}
	}
	regions := "3: .. [1 2 3], 3: .. [1 2], 19: .. [1 2 4], 19: ..b [1 2 4], 3: b.. [6 7 8]"
	if got := strings.Join(saved, ", "); got != regions {
		t.Error(got)
	}
	rows := fmt.Sprint(tr.data(t, 3, 1900), tr.data(t, 3, 5500))
	if rows != "map[a:1] map[a:1 b:2 c:3]" {
		t.Error(rows)
	}
}

// Later messages overtake one that is held or postponed.
func checkStoreMessagesByHand(t *testing.T, file string) {
	settings := []string{"RAFTKIT_SERVERS=3", "RAFTKIT_DELAY=20000"}
	asked := run(t, file, handTest, 1, append(settings, "@800=end")...).with("takes")[0]
	ms, first := number(t, asked, "us")/1000+1, number(t, asked, "rpc")
	tr := run(t, file, handTest, 1, append(settings,
		fmt.Sprintf("@%d=hold %d\npostpone %d 300000", ms, first, first+1),
		fmt.Sprintf("@%d=release %d", ms+900, first), fmt.Sprintf("@%d=end", ms+1000))...)
	arrived := map[int]int{}
	for _, line := range tr.with("is") {
		if line["is"] == "there" {
			arrived[number(t, line, "rpc")-first] = (number(t, line, "us")/1000 - ms) / 100
		}
	}
	if arrived[0] != 9 || arrived[1] != 3 || len(arrived) < 6 {
		t.Errorf("tenths of a second until each message arrives: %v", arrived)
	}
}

// At the takeover, the tester has disconnected store 1 and is waiting for its first put.
func checkStoreTesterFallsSilent(t *testing.T, file string) {
	const name, ms = "TestPersistPartition2B", 140
	whole := run(t, file, name, 1)
	ours := run(t, file, name, 1, fmt.Sprintf("@%d=take-over", ms), ask(1000, "put", 0, "x", "7"),
		"@2000=mend 1 2\nmend 2 1\nmend 1 3\nmend 3 1", "@4000=end")
	before := whole.until(t, ms)
	if len(trace{lines: before}.with("link")) != 4 || !reflect.DeepEqual(before, ours.until(t, ms)) {
		t.Errorf("%d lines are not as before", len(before))
	}
	for _, line := range ours.lines[len(before):] {
		if at, _ := line["at"].(string); strings.HasPrefix(at, "test_test.go") {
			t.Errorf("the tester acts: %v", line)
		}
	}
	if ours.data(t, 2, 2000)["x"] != "7" || ours.data(t, 1, 2000)["x"] != "" ||
		ours.data(t, 1, 4000)["x"] != "7" {
		t.Errorf("%v, then %v", ours.data(t, 1, 2000), ours.data(t, 1, 4000))
	}
}
