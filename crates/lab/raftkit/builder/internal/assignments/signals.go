package assignments

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"

	"raftkit/builder/internal/source"
)

// Many solutions reset the election timer by signaling the ticker goroutine: they send on a
// channel, set a flag, or clear a tick counter.

var (
	// electionPattern matches code that starts an election.
	electionPattern = regexp.MustCompile(`(?i)elect|candidat|campaign`)
	// sleepPattern matches code that sleeps or waits on a timer.
	sleepPattern = regexp.MustCompile(`time\.(Sleep|After)\(|<-\s*[\w.]+\.C\b`)
	// timerName matches the name of a flag or counter that acts as a timer.
	timerName = regexp.MustCompile(
		`(?i)heart|beat|hb|heard|recei|recv|contact|rpc|reset|time|tick|elaps|idle`)
)

// timerSignals holds the server fields that reset the election timer.
type timerSignals struct {
	channels map[types.Object]bool
	// expired maps each flag to the value that means that the election timer has expired.
	expired  map[types.Object]string
	counters map[types.Object]bool
	// senders is the set of functions that send on a channel passed as a parameter.
	senders map[types.Object]bool
	// goroutines holds the source ranges of go statements. Resets inside them are not hooked,
	// because they can run while the server handles an unrelated request.
	goroutines []span
}

func (h *assignmentHooks) findTimerSignals(files []*source.File) *timerSignals {
	s := &timerSignals{channels: map[types.Object]bool{}, expired: map[types.Object]string{},
		counters: map[types.Object]bool{}, senders: map[types.Object]bool{}}
	if h.types.pkg.Scope().Lookup("Make") == nil {
		return s // TinyKV has no RPC handlers in which to observe a reset
	}
	others := map[types.Object]bool{}
	for _, f := range files {
		for _, function := range f.Functions() {
			text := f.TextOf(function)
			isTicker := sleepPattern.MatchString(text) && electionPattern.MatchString(text)
			ast.Inspect(function, func(node ast.Node) bool {
				switch node := node.(type) {
				case *ast.SelectStmt:
					h.classifyChannels(f, function, node, s.channels, others)
				case *ast.GoStmt:
					s.goroutines = append(s.goroutines, span{node.Pos(), node.End()})
				case *ast.SendStmt:
					if _, isVariable := node.Chan.(*ast.Ident); isVariable {
						s.senders[h.types.Defs[function.Name]] = true
					}
				case *ast.IncDecStmt:
					s.counters[h.timerField(node.X)] = node.Tok == token.INC
				case ast.Stmt:
					if set, ok := node.(*ast.AssignStmt); ok && set.Tok == token.ADD_ASSIGN {
						s.counters[h.timerField(set.Lhs[0])] = true
					} else if target, value := parseConstantStore(node); isTicker && target != nil {
						s.recordTimerFlagValue(h.timerField(target), value)
					}
				}
				return true
			})
		}
	}
	for channel := range others {
		delete(s.channels, channel)
	}
	return s
}

// recordTimerFlagValue records the value that the ticker goroutine assigns to a flag. That value is
// assumed to mean that the election timer has expired, unless the goroutine assigns both true and
// false.
func (s *timerSignals) recordTimerFlagValue(flag types.Object, value string) {
	if old, isKnown := s.expired[flag]; isKnown && old != value {
		value = ""
	}
	s.expired[flag] = value
}

// classifyChannels sorts the channels that a select statement receives from into two sets. The set
// "channels" gets those that reset the election timer, and the set "others" gets those that leave
// the timer running.
func (h *assignmentHooks) classifyChannels(f *source.File, in *ast.FuncDecl, wait *ast.SelectStmt,
	channels, others map[types.Object]bool) {
	isElection := electionPattern.MatchString(in.Name.Name)
	var hasTimer, isNew bool
	for _, clause := range wait.Body.List {
		if from := awaitedChannel(clause); from != nil &&
			sleepPattern.MatchString("<-"+f.TextOf(from)) {
			hasTimer = true
			isNew = isNew || h.isFreshTimer(from, in, wait)
			isElection = isElection || electionPattern.MatchString(f.TextOf(clause))
		}
	}
	for _, clause := range wait.Body.List {
		channel, ok := awaitedChannel(clause).(*ast.SelectorExpr)
		if !ok || !hasTimer || h.serverField(channel.Sel) == nil {
			continue
		}
		_, isSignal := clause.(*ast.CommClause).Comm.(*ast.ExprStmt)
		switch restarts := isSignal && (isNew || hasTimerReset(f, clause.(*ast.CommClause))); {
		case !restarts:
			others[h.serverField(channel.Sel)] = true
		case isElection:
			channels[h.serverField(channel.Sel)] = true
		}
	}
}

// awaitedChannel returns the channel that a select case receives from, or nil.
func awaitedChannel(clause ast.Stmt) ast.Expr {
	comm := clause.(*ast.CommClause).Comm
	if plain, ok := comm.(*ast.ExprStmt); ok {
		if arrow, ok := plain.X.(*ast.UnaryExpr); ok {
			return arrow.X
		}
	}
	from, _ := source.ReceiveOperands(comm)
	return from
}

// isFreshTimer reports whether a select statement waits on a new timer each time it runs. The
// channel from must be the result of a call such as time.After, or the channel of a timer declared
// in the same loop.
func (h *assignmentHooks) isFreshTimer(from ast.Expr, in *ast.FuncDecl, wait *ast.SelectStmt) bool {
	channel, ok := from.(*ast.SelectorExpr)
	if !ok {
		return true
	}
	timer, _ := channel.X.(*ast.Ident)
	var loop *ast.ForStmt
	ast.Inspect(in, func(node ast.Node) bool {
		if stmt, ok := node.(*ast.ForStmt); ok && stmt.Pos() < wait.Pos() &&
			wait.End() <= stmt.End() {
			loop = stmt
		}
		return true
	})
	declared := h.types.Uses[timer]
	return loop != nil && declared != nil && loop.Body.Pos() < declared.Pos() &&
		declared.Pos() < wait.Pos()
}

var resetCallPattern = regexp.MustCompile(`(?i)^[\w.]*reset\w*\(`)

// hasTimerReset reports whether a select case resets a timer unconditionally.
func hasTimerReset(f *source.File, clause *ast.CommClause) bool {
	for _, statement := range clause.Body {
		if resetCallPattern.MatchString(f.TextOf(statement)) {
			return true
		}
	}
	return false
}

// timerField returns the server field that an expression refers to if it is named like a timer, and
// nil otherwise.
func (h *assignmentHooks) timerField(target ast.Expr) types.Object {
	field, ok := target.(*ast.SelectorExpr)
	if !ok || !timerName.MatchString(field.Sel.Name) || h.isRead[h.serverField(field.Sel)] {
		return nil
	}
	return h.serverField(field.Sel)
}

var flagValues = map[string]string{"false": "0", "0": "0", "true": "1", "1": "1"}

// parseConstantStore returns the operands of "rf.heard = true" or an equivalent atomic store. value
// is "0" or "1". target is nil for any other statement.
func parseConstantStore(statement ast.Stmt) (target ast.Expr, value string) {
	var stored ast.Expr
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		if statement.Tok == token.ASSIGN && len(statement.Lhs) == 1 {
			target, stored = statement.Lhs[0], statement.Rhs[0]
		}
	case *ast.ExprStmt:
		call := source.CallIn(statement)
		if call == nil || len(call.Args) == 0 || !strings.HasPrefix(source.MethodName(call), "Store") {
			return nil, ""
		}
		target, stored = call.Fun.(*ast.SelectorExpr).X, call.Args[len(call.Args)-1]
		if address, ok := call.Args[0].(*ast.UnaryExpr); ok {
			target = address.X
		}
	}
	if stored != nil {
		value = flagValues[types.ExprString(stored)]
	}
	if value == "" {
		return nil, ""
	}
	return target, value
}

// timerSignalField returns the field through which a statement resets the election timer, or nil.
func (h *assignmentHooks) timerSignalField(statement ast.Stmt) ast.Expr {
	s := h.signals
	if target, value := parseConstantStore(statement); target != nil {
		field := h.timerField(target)
		isCounter := s.counters[field] && h.isAwaited[field] && value == "0"
		isFlag := !s.counters[field] && s.expired[field] != "" && s.expired[field] != value
		if field != nil && (isCounter || isFlag) {
			return target
		}
	}
	var channels []ast.Expr
	switch statement := statement.(type) {
	case *ast.SendStmt:
		channels = append(channels, statement.Chan)
	case *ast.ExprStmt:
		call := source.CallIn(statement)
		if call != nil && s.senders[h.types.Uses[source.LastName(call.Fun)]] {
			channels = call.Args
		}
	case *ast.GoStmt:
		function, ok := statement.Call.Fun.(*ast.FuncLit)
		if ok && len(function.Body.List) == 1 && len(statement.Call.Args) == 0 {
			return h.timerSignalField(function.Body.List[0])
		}
		return h.timerSignalField(&ast.ExprStmt{X: statement.Call})
	}
	for _, channel := range channels {
		if field, ok := channel.(*ast.SelectorExpr); ok && s.channels[h.serverField(field.Sel)] {
			return channel
		}
	}
	return nil
}

// hookTimerSignal inserts a hook call if a statement resets the election timer. format must contain
// a %s for the call.
func (h *assignmentHooks) hookTimerSignal(f *source.File, statement ast.Stmt, at token.Pos,
	format string) {
	signal := h.timerSignalField(statement)
	if signal == nil {
		return
	}
	for _, goroutine := range h.signals.goroutines {
		if goroutine.contains(statement.Pos()) && goroutine.from != statement.Pos() {
			return
		}
	}
	found := &assignment{to: "nil"}
	h.addAssignmentTarget(signal, found)
	if len(found.fields) == 0 || found.to == "nil" {
		return
	}
	timer := found.fields[0]
	if h.signals.channels[h.serverField(signal.(*ast.SelectorExpr).Sel)] {
		timer = "select" // leaders and candidates often use separate channels
	}
	f.Insert(at, fmt.Sprintf(format, fmt.Sprintf("raftkitMIT.TimerRestarted(%s, %q)", found.to, timer)))
}
