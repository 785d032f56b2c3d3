// Package log is the subset of TinyKV's log package that raftkit instruments.
package log

import "fmt"

type LogLevel int

const (
	LOG_LEVEL_FATAL LogLevel = iota
	LOG_LEVEL_INFO
)

type Logger struct{ level LogLevel }

var std = &Logger{level: LOG_LEVEL_INFO}

func (l *Logger) SetLevel(level LogLevel) { l.level = level }

func SetLevel(level LogLevel) { std.SetLevel(level) }

func Infof(format string, values ...interface{}) {
	if std.level >= LOG_LEVEL_INFO {
		fmt.Printf(format+"\n", values...)
	}
}
