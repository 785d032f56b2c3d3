package raftkit

import "slices"

// brokenRules lists the rules that have been traced. Once per run is enough.
var brokenRules []string

// TraceBrokenRule traces that a call in one of TinyKV's unit tests has broken a rule of package
// contract. at and function locate the student's code that handled the call.
func TraceBrokenRule(rule, call, at, function string) {
	if !slices.Contains(brokenRules, rule) {
		brokenRules = append(brokenRules, rule)
		l := newLine().addText("breaks", rule).addText("during", call)
		l.addText("at", at).addText("in", function).write()
	}
}
