package instrument

import (
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftkit/builder/internal/source"
)

func TestNetworkHooksAllowExtraParameters(t *testing.T) {
	path := filepath.Join(t.TempDir(), "labrpc.go")
	code := `package labrpc
func (e *ClientEnd) CallAs(me int, handler string, args, reply interface{}) bool {
	req := reqMsg{}
	return e.send(req)
}
func (e *ClientEnd) Forward(handler string, args []byte) ([]byte, bool) {
	req := reqMsg{}
	return nil, e.send(req)
}
func (rs *Server) dispatch(req reqMsg, to string) replyMsg { return replyMsg{} }
`
	if err := os.WriteFile(path, []byte(code), 0666); err != nil {
		t.Fatal(err)
	}
	file, err := source.ParseFile(token.NewFileSet(), path)
	if err != nil {
		t.Fatal(err)
	}
	hookNetwork(file)
	got := file.EditedText()
	for _, want := range []string{"CallStarted(raftkitSelf, p1, p2)", "CallFinished(call, ok, p3)",
		"DeliverRequest(p0.raftkitID)", ") Forward("} {
		if !strings.Contains(got, want) {
			t.Errorf("missing %s in %s", want, got)
		}
	}
}
