package instrument

import (
	"fmt"
	"strings"
)

// The kit finds the places for its hooks by the names that the course uses. Without some of these
// hooks, it would miss a crash or mix up servers, and blame the student for the result.

// A testerFeature is a piece of the course's code that needs a hook, as described to the student.
type testerFeature string

const (
	featureCall     testerFeature = "ClientEnd.Call and its reqMsg, in labrpc"
	featureDispatch testerFeature = "Server.dispatch, in labrpc"
	featureMakeEnd  testerFeature = "Network.MakeEnd, in labrpc"
	featureConnect  testerFeature = "Network.Connect, in labrpc"
	featureEnable   testerFeature = "Network.Enable, in labrpc"

	featureLookupEnd testerFeature = "Network.LookupEnd, in labrpc"
	featureRunDaemon testerFeature = "runDaemon with the network as its first parameter, in the tester"
	featureFlags     testerFeature = "flag.Parse(), in the tester's InitDaemon"
	featureSetCall   testerFeature = "SetCall(ds.forward), in the tester's InitDaemon"
	featureSockets   testerFeature = "the tester's sockets from package net"

	featureSave        testerFeature = "Persister.Save, in the tester"
	featureServerNames testerFeature = `server names such as "server-1-0", in the tester's ServerName`
	featureMakeGroup   testerFeature = "MakeGroup with a Tgid parameter, in the tester"
	featureChange      testerFeature = "ShardCtrler.ChangeConfigTo"
)

var (
	networkFeatures = []testerFeature{featureCall, featureDispatch, featureMakeEnd, featureConnect,
		featureEnable}
	processFeatures = []testerFeature{featureLookupEnd, featureRunDaemon, featureFlags,
		featureSetCall, featureSockets}
	groupFeatures = []testerFeature{featureServerNames, featureMakeGroup, featureChange}
)

// testerFacts holds what the hooks have learned about the course's code.
type testerFacts struct {
	found            map[testerFeature]bool
	hasTesterPackage bool            // the labs share one since 2025
	startsProcesses  bool            // that package imports os/exec
	programs         []testerFeature // the server programs that the tests name
	hasKeyToShard    bool
}

func programFeature(name string) testerFeature {
	return testerFeature(fmt.Sprintf("a call of InitDaemon with the server, in main/%s.go", name))
}

// An UnknownTesterError means that the kit cannot run these tests faithfully.
type UnknownTesterError struct{ missing []testerFeature }

func (e *UnknownTesterError) Error() string {
	return "The kit does not recognize this version of the course's tester, so its results could " +
		"be wrong. It cannot find or instrument:\n" + listFeatures(e.missing) +
		"\nIf you have changed the course's files, restore them. Otherwise, download the latest " +
		"kit, and report this message if it stays. The kit knows the labs from 2017 to 2026."
}

func listFeatures(features []testerFeature) string {
	var lines []string
	for _, feature := range features {
		lines = append(lines, "  - "+string(feature))
	}
	return strings.Join(lines, "\n")
}

// missingFeatures returns those of the features that the hooks have not found.
func (h *hooks) missingFeatures(features []testerFeature) (missing []testerFeature) {
	isListed := map[testerFeature]bool{}
	for _, feature := range features {
		if !h.found[feature] && !isListed[feature] {
			isListed[feature] = true
			missing = append(missing, feature)
		}
	}
	return missing
}

// checkTester returns an error if a hook that the lab needs is missing.
func (h *hooks) checkTester() error {
	var required []testerFeature
	hasProcesses := h.startsProcesses || len(h.programs) > 0
	if hasProcesses || h.IsSharded() {
		required = append(required, networkFeatures...)
	}
	if hasProcesses {
		required = append(append(required, processFeatures...), h.programs...)
	}
	if h.hasTesterPackage {
		required = append(required, featureSave)
	}
	if h.hasTesterPackage && h.IsSharded() {
		required = append(required, groupFeatures...)
	}
	if missing := h.missingFeatures(required); len(missing) > 0 {
		return &UnknownTesterError{missing}
	}
	return nil
}
