package raftkit

import (
	"slices"

	"raftkit/internal/trace"
)

// brokenRules lists the rules that have been traced. Once per run is enough.
var brokenRules []string

// TraceBrokenRule traces that a call in one of TinyKV's unit tests has broken a rule of package
// contract. at and function locate the student's code that handled the call.
func TraceBrokenRule(rule, call, at, function string) {
	if !slices.Contains(brokenRules, rule) {
		brokenRules = append(brokenRules, rule)
		l := trace.NewLine().AddText("breaks", rule).AddText("during", call)
		l.AddText("at", at).AddText("in", function).Write()
	}
}
