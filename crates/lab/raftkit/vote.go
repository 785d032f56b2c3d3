package raftkit

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// findVoteFields finds the fields that store the server's vote among the mutable fields. It also
// searches allFields for the server's own name, because some solutions store votes as names.
func (l *layout) findVoteFields(mutable, allFields []*field) {
	l.vote = voteName.findStateField(mutable, "votedFor")
	l.voteTerm = voteTermName.findInteger(mutable)
	isOwnName := func(f *field) bool { return f.kind == reflect.String && ownName.matches(f.name) }
	l.ownName = findField(allFields, isOwnName)
	l.ids = map[string]int{}
	for _, f := range mutable {
		// The vote may be a struct with nested fields, as in "votedFor struct{ Value int; Valid
		// bool }".
		isInVote := voteName.matches(strings.TrimSuffix(f.nameWithParent(), f.name))
		isAssigned := slices.Contains(qualifiedFieldNames(l.goType, f.path), VoteField)
		isNumber := isInteger(f.kind) && (isAssigned || isInVote && !entryTermName.matches(f.name))
		isName := f.kind == reflect.String && (isAssigned || voteName.matches(f.name))
		if l.vote == nil && (isNumber || isName && l.ownName != nil) {
			l.vote = f
		}
		if l.voteTerm == nil && isInVote && isInteger(f.kind) && entryTermName.matches(f.name) {
			l.voteTerm = f
		}
		if l.hasVoted == nil && f.kind == reflect.Bool && (isInVote || hasVotedName.matches(f.name)) {
			l.hasVoted = f
		}
		if f.kind == reflect.Map && f.goType.Key().Kind() == reflect.Int &&
			isInteger(f.goType.Elem().Kind()) && voteName.include.MatchString(f.name) {
			l.votes = f
		}
	}
}

// initVoteFields infers how the solution represents the absence of a vote. It reads the initial
// state of the first server, which has not voted yet.
func (l *layout) initVoteFields(server unsafe.Pointer) {
	if l.vote == nil {
		l.hasVoted, l.voteTerm = nil, nil
	} else if l.readVote(server) < 0 {
		l.mayClearVote = true
		l.hasVoted = nil
	}
	if l.hasVoted != nil {
		l.notVoted = l.hasVoted.readInt(server)
	}
}

// recordServerName records the string that identifies this server in other servers' votes.
func (s *Server) recordServerName() {
	if l := s.layout; l.ownName != nil {
		if name := l.ownName.readValue(s.raft); name.IsValid() && name.Len() > 0 {
			l.ids[name.String()] = s.id
		}
	}
}

// readVote returns the server ID in the vote field, even if the vote is from an earlier term.
func (l *layout) readVote(server unsafe.Pointer) int {
	if l.vote.kind != reflect.String {
		return l.vote.readInt(server)
	}
	if name := l.vote.readValue(server); name.IsValid() {
		if id, isKnown := l.ids[name.String()]; isKnown {
			return id
		}
	}
	return -1
}

// voteFields holds the values of the vote and vote term fields.
type voteFields struct {
	vote, term int
	isRead     bool
}

// dropVoteTermFieldIfInvalid stops using the vote term field if it turns out to mean something
// else, such as the term of the server's own candidacy. This is detected when the vote changes
// while the field stays at an earlier term.
func (s *Server) dropVoteTermFieldIfInvalid(term int) {
	l := s.layout
	old := s.voteFields
	if l.voteTerm == nil || !l.mayClearVote {
		return
	}
	now := voteFields{l.readVote(s.raft), l.voteTerm.readInt(s.raft), true}
	staysBehind := old.isRead && now.vote != old.vote && now.term == old.term && now.term != term
	// No votes are cast in term 0, so a vote with term 0 means that a restart restored the vote but
	// not the vote term field.
	if staysBehind || now.vote >= 0 && now.term <= 0 {
		l.voteTerm = nil
	}
	s.voteFields = now
}

// voteInTerm returns the server that this one voted for in term, or -1.
func (l *layout) voteInTerm(term int, server unsafe.Pointer) int {
	if l.vote != nil {
		isFlagClear := l.hasVoted != nil && l.hasVoted.readInt(server) == l.notVoted
		isFromOtherTerm := l.voteTerm != nil && l.voteTerm.readInt(server) != term
		if isFlagClear || isFromOtherTerm {
			return -1
		}
		return l.readVote(server)
	}
	if l.votes == nil {
		return -1
	}
	votes := l.votes.readValue(server)
	if !votes.IsValid() {
		return -1
	}
	vote := votes.MapIndex(reflect.ValueOf(term).Convert(votes.Type().Key()))
	if !vote.IsValid() {
		return -1
	}
	return reflectValueToInt(vote)
}
