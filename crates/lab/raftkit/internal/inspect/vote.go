package inspect

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// findVoteFields finds the fields that store the server's vote among the mutable fields. It also
// searches allFields for the server's own name, because some solutions store votes as names.
func (l *Layout) findVoteFields(mutable, allFields []*Field) {
	l.Vote = voteName.findStateField(mutable, "votedFor")
	l.VoteTerm = voteTermName.findInteger(mutable)
	isOwnName := func(f *Field) bool { return f.kind == reflect.String && ownName.matches(f.name) }
	l.OwnName = findField(allFields, isOwnName)
	l.IDs = map[string]int{}
	for _, f := range mutable {
		// The vote may be a struct with nested fields, as in "votedFor struct{ Value int; Valid
		// bool }".
		isInVote := voteName.matches(strings.TrimSuffix(f.nameWithParent(), f.name))
		isAssigned := slices.Contains(qualifiedFieldNames(l.GoType, f.path), VoteField)
		isNumber := IsInteger(f.kind) && (isAssigned || isInVote && !entryTermName.matches(f.name))
		isName := f.kind == reflect.String && (isAssigned || voteName.matches(f.name))
		if l.Vote == nil && (isNumber || isName && l.OwnName != nil) {
			l.Vote = f
		}
		if l.VoteTerm == nil && isInVote && IsInteger(f.kind) && entryTermName.matches(f.name) {
			l.VoteTerm = f
		}
		if l.hasVoted == nil && f.kind == reflect.Bool && (isInVote || hasVotedName.matches(f.name)) {
			l.hasVoted = f
		}
		if f.kind == reflect.Map && f.GoType.Key().Kind() == reflect.Int &&
			IsInteger(f.GoType.Elem().Kind()) && voteName.include.MatchString(f.name) {
			l.Votes = f
		}
	}
}

// initVoteFields infers how the solution represents the absence of a vote. It reads the initial
// state of the first server, which has not voted yet.
func (l *Layout) initVoteFields(server unsafe.Pointer) {
	if l.Vote == nil {
		l.hasVoted, l.VoteTerm = nil, nil
	} else if l.ReadVote(server) < 0 {
		l.MayClearVote = true
		l.hasVoted = nil
	}
	if l.hasVoted != nil {
		l.notVoted = l.hasVoted.ReadInt(server)
	}
}

// ReadVote returns the server ID in the vote field, even if the vote is from an earlier term.
func (l *Layout) ReadVote(server unsafe.Pointer) int {
	if l.Vote.kind != reflect.String {
		return l.Vote.ReadInt(server)
	}
	if name := l.Vote.ReadValue(server); name.IsValid() {
		if id, isKnown := l.IDs[name.String()]; isKnown {
			return id
		}
	}
	return -1
}

// VoteInTerm returns the server that this one voted for in term, or -1.
func (l *Layout) VoteInTerm(term int, server unsafe.Pointer) int {
	if l.Vote != nil {
		isFlagClear := l.hasVoted != nil && l.hasVoted.ReadInt(server) == l.notVoted
		isFromOtherTerm := l.VoteTerm != nil && l.VoteTerm.ReadInt(server) != term
		if isFlagClear || isFromOtherTerm {
			return -1
		}
		return l.ReadVote(server)
	}
	if l.Votes == nil {
		return -1
	}
	votes := l.Votes.ReadValue(server)
	if !votes.IsValid() {
		return -1
	}
	vote := votes.MapIndex(reflect.ValueOf(term).Convert(votes.Type().Key()))
	if !vote.IsValid() {
		return -1
	}
	return ReflectValueToInt(vote)
}

// VoteField is the field in which the vote handler stores the candidate's ID, in the format of
// Assignment.Fields.
var VoteField string
