// Package config holds the settings that the tests change.
package config

type Config struct{ RaftLogGcCountLimit uint64 }

func NewTestConfig() *Config { return &Config{} }
