package host

import (
	"os"
	"strconv"
)

// IntFromEnv returns the value of an environment variable, or fallback if it is not an integer.
func IntFromEnv(name string, fallback int) int {
	if n, err := strconv.Atoi(os.Getenv(name)); err == nil {
		return n
	}
	return fallback
}
