// Package disk tells TinyKV of a disk that is nearly empty.
package disk

type UsageStat struct {
	Path, Fstype                   string
	Total, Free, Used              uint64
	UsedPercent, InodesUsedPercent float64
	InodesTotal, InodesUsed        uint64
	InodesFree                     uint64
}

const gigabyte = 1 << 30

// Usage is the same for every path.
func Usage(path string) (*UsageStat, error) {
	return &UsageStat{Path: path, Total: 100 * gigabyte, Free: 99 * gigabyte, Used: gigabyte,
		UsedPercent: 1}, nil
}
