// Package control holds the parts of interactive mode that both courses share.
//
// A generated run is an interactive session whose commands come from a fault plan. Unlike a user,
// the plan must stay within the course's fault model, and the run ends with a verdict.
package control
