package tinykv

import "raftkit/internal/trace"

// A Digest is a checksum of a set of rows. Digests are additive, so a tree can compute the digest
// of any key range in logarithmic time.
type Digest struct{ Keys, Sum uint32 }

func (d Digest) Plus(other Digest) Digest { return Digest{d.Keys + other.Keys, d.Sum + other.Sum} }

func (d Digest) Minus(other Digest) Digest { return Digest{d.Keys - other.Keys, d.Sum - other.Sum} }

// columnFamilyPrefixes lists the key prefixes of TinyKV's column families.
var columnFamilyPrefixes = []string{"default_", "lock_", "write_"}

// appendDigest appends the digest of a region's data, so that the checker can compare stores.
func appendDigest(l trace.Line, database any, peer *savedPeer) trace.Line {
	rows, ok := database.(interface{ RaftkitDigest(from, to []byte) Digest })
	if !ok || len(peer.region) == 0 {
		return l
	}
	from, to := make([]byte, 0, 32), make([]byte, 0, 32)
	var all Digest
	for _, family := range columnFamilyPrefixes {
		from = append(append(from[:0], family...), peer.start...)
		to = append(append(to[:0], family...), peer.end...)
		if len(peer.end) == 0 {
			to[len(to)-1]++
		}
		all = all.Plus(rows.RaftkitDigest(from, to))
	}
	return l.AddInt("keys", int(all.Keys)).AddInt("sum", int(all.Sum))
}
