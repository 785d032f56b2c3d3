package changes

// A Part identifies one component of a server's state, or one kind of change to it.
type Part int

const (
	TermPart Part = iota
	VotePart
	LeaderPart
	CommitPart
	AppliedPart
	LogPart
	// TruncationPart is a truncation of the log.
	TruncationPart
	// VoteClearedPart means that the server cleared its vote and then voted again in the same term.
	VoteClearedPart
	// AppliedRewindPart is a temporary decrease of the applied index between two state lines.
	AppliedRewindPart
	PartCount
)

// NumericPartCount is the number of parts whose value is a single integer. These parts are declared
// before LogPart.
const NumericPartCount = int(LogPart)

var partNames = [PartCount]string{
	"term", "vote", "leads", "commit", "applied", "log", "cut", "clear", "back",
}
