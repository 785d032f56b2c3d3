package watch

import (
	"net/http"
	"strings"
	"testing"
)

func TestBrowserGetsSingleUseTicket(t *testing.T) {
	server, link := startTestServer(t)
	if response, _ := server.request(t, "GET", "open?ticket="); response.StatusCode < 400 {
		t.Error("an empty ticket was accepted")
	}
	var opened string
	server.openPage(func(url string) error {
		opened = url
		return nil
	})
	if strings.Contains(opened, server.secret) {
		t.Errorf("the token is on the command line: %s", opened)
	}
	path := strings.TrimPrefix(opened, "http://"+server.host)
	for _, visit := range []struct{ path, location string }{{path + "0", ""}, {path, link}, {path, ""}} {
		response, _ := server.request(t, "GET", visit.path, "Origin", "", "Authorization", "")
		if got := response.Header.Get("Location"); got != visit.location {
			t.Errorf("%s leads to %q, want %q", visit.path, got, visit.location)
		}
	}
}

func TestConnectedPageIsNotOpenedAgain(t *testing.T) {
	server, _ := startTestServer(t)
	if response, _ := server.request(t, "GET", "status"); response.StatusCode != http.StatusOK {
		t.Fatal(response)
	}
	server.openPage(func(string) error {
		t.Error("a second page was opened")
		return nil
	})
}

func TestBrowserCommandDependsOnSystem(t *testing.T) {
	for _, test := range []struct{ system, variable, want string }{
		{"darwin", "", "open"},
		{"windows", "", "rundll32.exe url.dll,FileProtocolHandler"},
		{"linux", "WSL_DISTRO_NAME", "rundll32.exe url.dll,FileProtocolHandler"},
		{"linux", "DISPLAY", "xdg-open"},
		{"linux", "BROWSER", "value"},
		{"linux", "", ""},
	} {
		getenv := func(name string) string { return map[string]string{test.variable: "value"}[name] }
		if got := strings.Join(browserCommand(test.system, getenv), " "); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
