// Package control holds the parts of a generated run that both courses share.
//
// In a generated run, the commands of a fault plan replace the course's tester. The plan stays
// within the course's fault model, and the run ends with a verdict.
package control
