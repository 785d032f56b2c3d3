package raftkit

// A Digest stands for some rows. Digests add up, so a tree finds that of any range in a few steps.
type Digest struct{ Keys, Sum uint32 }

func (d Digest) Plus(other Digest) Digest { return Digest{d.Keys + other.Keys, d.Sum + other.Sum} }

func (d Digest) Minus(other Digest) Digest { return Digest{d.Keys - other.Keys, d.Sum - other.Sum} }

// families are the column families of the course. A key begins with its family and "_".
var families = []string{"default", "lock", "write"}

// digest adds what a database holds in a region, so that the judge can compare stores.
func (l line) digest(database any, region []byte) line {
	rows, ok := database.(interface{ RaftkitDigest(from, to []byte) Digest })
	if !ok || len(region) == 0 {
		return l
	}
	fields := messageOf(region)
	start, end := fields.bytes(2), fields.bytes(3)
	var all Digest
	for _, family := range families {
		to := append([]byte(family+"_"), end...)
		if len(end) == 0 {
			to[len(family)]++
		}
		all = all.Plus(rows.RaftkitDigest(append([]byte(family+"_"), start...), to))
	}
	return l.number("keys", int(all.Keys)).number("sum", int(all.Sum))
}
