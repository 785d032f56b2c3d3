package stdpatch

import (
	"strings"
	"testing"
)

func TestUnrecognizedGoSchedulerIsNotPatched(t *testing.T) {
	text := "package runtime\n" + readyFuncStart + "\tx()\n" + readyFuncEnd + "}\n"
	changed, ok := patchReadyFunc(text)
	if !ok || !strings.Contains(changed, "\tx()\n"+yieldAfterWakeSource) {
		t.Error(changed)
	}
	if _, ok := patchReadyFunc(strings.Replace(text, "wakep", "wakeOne", 1)); ok {
		t.Error("patched an unrecognized scheduler")
	}
}
