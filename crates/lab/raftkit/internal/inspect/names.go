package inspect

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// A namePattern matches the names that students commonly give to a field.
type namePattern struct{ include, exclude *regexp.Regexp }

func newNamePattern(include, exclude string) namePattern {
	p := namePattern{include: regexp.MustCompile("(?i)" + include)}
	if exclude != "" {
		p.exclude = regexp.MustCompile("(?i)" + exclude)
	}
	return p
}

func (p namePattern) matches(name string) bool {
	name = strings.ReplaceAll(name, "_", "")
	return p.include.MatchString(name) && !p.excludes(name)
}

func (p namePattern) excludes(name string) bool {
	return p.exclude != nil && p.exclude.MatchString(name)
}

// findInteger returns the integer field whose name matches best, or nil. It also considers the name
// of the parent field, so that lastLog.Term is not mistaken for the server's term, and
// snapshot.Index is recognized as the start of the log.
func (p namePattern) findInteger(all []*Field) *Field {
	isOther := func(f *Field) bool { return !IsInteger(f.kind) }
	return findField(slices.DeleteFunc(slices.Clone(all), isOther),
		func(f *Field) bool { return p.matches(f.name) && !p.excludes(f.nameWithParent()) },
		func(f *Field) bool { return p.matches(f.name) },
		func(f *Field) bool { return p.matches(f.nameWithParent()) })
}

// findStateField finds a state variable of the server. It prefers the name used in the Raft paper,
// because leaderCommitIndex may be declared before commitIndex. The value may be held in an
// interface, such as an atomic.Value.
func (p namePattern) findStateField(all []*Field, paperName string) *Field {
	isExact := func(f *Field) bool {
		return IsInteger(f.kind) && strings.EqualFold(f.path, paperName)
	}
	isBoxed := func(f *Field) bool {
		return f.isInterface() && f.GoType.NumMethod() == 0 && p.matches(f.name)
	}
	return cmp.Or(findField(all, isExact), p.findInteger(all), findField(all, isBoxed))
}

const nonStateNamePattern = "last|log|snap|incl|prev|time|count|num|chan|grant|recv|receiv|got"

// Patterns for the field names of a server, matched after removing underscores.
var (
	termName = newNamePattern("^(cur|current|my|now)?term(id|num)?$|cur.*term", nonStateNamePattern)
	voteName = newNamePattern("^vot(e|ed)?(for|to|id|ee|who|candidate.*)?$|vot.*(for|to)$",
		nonStateNamePattern)
	// hasVotedName matches a flag that indicates whether the server has voted. Solutions use such a
	// flag if their vote field has no sentinel value for "not voted".
	hasVotedName = newNamePattern("^(is|has|have|already)?vot(e|ed)(state|status|flag|yet)?$", "")
	voteTermName = newNamePattern("vot.*term$|term.*vot(e|ed)$", "")
	roleName     = newNamePattern("^(.*state|.*role|.*status|identity|.*leader|kind|type|character|position|"+
		"who|rafttype|servertype|mode|id(en)?t.*)$", "vot|snap|log|persist")
	commitName = newNamePattern("com+it.*(ind|idx|id$|log|pos|point|ptr|cursor)|"+
		"(last|max|highest|high).*com+it|^com+it(t?ed)?(to)?$", "term|time|count|chan|old|prev")
	appliedName = newNamePattern("last.*appl|appl.*(ind|idx|id$|pos|point|ptr|cursor|upto)|^applied(to)?$",
		"term|time|count|chan")
	// logBaseName matches the index at which the log starts after a snapshot.
	logBaseName = newNamePattern("last.*incl.*(ind|idx)|incl.*(ind|idx)|snap.*(ind|idx|end|last|pos|id$)|"+
		"(ind|idx).*snap|(last|latest).*snap.*|.*base.*|.*offset.*|.*trunc.*|.*compact.*|"+
		"first.*(ind|idx|log)|start.*(ind|idx|log)|begin.*(ind|idx|log)|"+
		"(log|ind|idx).*(start|begin|first|head)|x.?index|zero.*ind|(ind|idx|index)0",
		"term|time|next|match|commit|appl|chan|size|count")
	endName = newNamePattern("^(last|end|tail)(log)?(ind(ex)?|idx)$|"+
		"^log(end|last|tail)(ind(ex)?|idx)?$", "snap|incl")
	logName = newNamePattern("log|entr", "apply|applied|pending|queue|buf|cache|tmp|temp")
	// storageName matches an interface field that can hold the log.
	storageName = newNamePattern("log|entr|stor", "logger")
	// ownName matches a string field that identifies the server to its peers.
	ownName = newNamePattern("^(my|own|self|server|node|peer)?(me|id|uuid|name)$", "")
	// matchName matches the slice of the leader's match indexes.
	matchName = newNamePattern("match|replicated|acked", "")
	// logTermsName matches a slice of entry terms that is stored separately from the commands.
	logTermsName = newNamePattern("(log|entr).*term|term.*(log|entr)|^terms$",
		"last|prev|incl|snap")
)
