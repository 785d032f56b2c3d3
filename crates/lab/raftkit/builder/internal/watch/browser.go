package watch

import (
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"time"
)

const (
	ticketPath = "/raftkit/open"
	// reconnectTime is how long a page that is already open may take to find a restarted kit. It
	// tries once a second.
	reconnectTime = 2500 * time.Millisecond
)

var errNoDisplay = errors.New("there is no display")

// openPage opens the link with open, unless a page from an earlier run reconnects.
//
// Other local users can read the browser's command line. It therefore gets a ticket instead of the
// token, which this server exchanges for the link once.
func (s *watchServer) openPage(open func(url string) error) {
	if s.isResumed {
		time.Sleep(reconnectTime)
	}
	ticket, err := newSecret()
	if err == nil && s.issueTicket(ticket) {
		err = open("http://" + s.host + ticketPath + "?ticket=" + ticket)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "Note: cannot start a browser (%v). Open the link above.\n", err)
	}
}

// issueTicket makes a ticket valid and returns true, unless a page is connected.
func (s *watchServer) issueTicket(ticket string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !s.hasPage {
		s.ticket = ticket
	}
	return !s.hasPage
}

// recordPage notes that a page is connected.
func (s *watchServer) recordPage() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.hasPage = true
}

func (s *watchServer) redeemTicket(w http.ResponseWriter, r *http.Request) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	given := []byte(r.URL.Query().Get("ticket"))
	if s.ticket == "" || subtle.ConstantTimeCompare(given, []byte(s.ticket)) != 1 {
		http.Error(w, openLinkMessage, http.StatusForbidden)
		return
	}
	s.ticket = ""
	http.Redirect(w, r, s.link, http.StatusSeeOther)
}

// openBrowser opens a URL in the user's browser. It may block until the browser exits.
func openBrowser(url string) error {
	command := browserCommand(runtime.GOOS, os.Getenv)
	if command == nil {
		return errNoDisplay
	}
	return exec.Command(command[0], append(command[1:], url)...).Run()
}

// browserCommand returns the command that opens the URL after it, or nil if there is no display.
func browserCommand(system string, getenv func(string) string) []string {
	switch {
	case getenv("BROWSER") != "":
		return []string{getenv("BROWSER")}
	case system == "darwin":
		return []string{"open"}
	case system == "windows" || getenv("WSL_DISTRO_NAME") != "":
		return []string{"rundll32.exe", "url.dll,FileProtocolHandler"}
	case getenv("DISPLAY") != "" || getenv("WAYLAND_DISPLAY") != "":
		return []string{"xdg-open"}
	}
	return nil
}
