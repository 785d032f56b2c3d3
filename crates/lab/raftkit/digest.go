package raftkit

// A Digest stands for some rows. Digests add up, so a tree finds that of any range in a few steps.
type Digest struct{ Keys, Sum uint32 }

func (d Digest) Plus(other Digest) Digest { return Digest{d.Keys + other.Keys, d.Sum + other.Sum} }

func (d Digest) Minus(other Digest) Digest { return Digest{d.Keys - other.Keys, d.Sum - other.Sum} }

// families are the column families of the course, as keys begin with them.
var families = []string{"default_", "lock_", "write_"}

// digest adds what a database holds in a region, so that the judge can compare stores.
func (l line) digest(database any, peer *savedPeer) line {
	rows, ok := database.(interface{ RaftkitDigest(from, to []byte) Digest })
	if !ok || len(peer.region) == 0 {
		return l
	}
	from, to := make([]byte, 0, 32), make([]byte, 0, 32)
	var all Digest
	for _, family := range families {
		from = append(append(from[:0], family...), peer.start...)
		to = append(append(to[:0], family...), peer.end...)
		if len(peer.end) == 0 {
			to[len(to)-1]++
		}
		all = all.Plus(rows.RaftkitDigest(from, to))
	}
	return l.number("keys", int(all.Keys)).number("sum", int(all.Sum))
}
