// Package disk is a stub for gopsutil that reports a nearly empty disk.
package disk

type UsageStat struct {
	Path, Fstype                   string
	Total, Free, Used              uint64
	UsedPercent, InodesUsedPercent float64
	InodesTotal, InodesUsed        uint64
	InodesFree                     uint64
}

const gigabyte = 1 << 30

// Usage returns the same statistics for every path.
func Usage(path string) (*UsageStat, error) {
	return &UsageStat{Path: path, Total: 100 * gigabyte, Free: 99 * gigabyte, Used: gigabyte,
		UsedPercent: 1}, nil
}
