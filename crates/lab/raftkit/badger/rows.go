package badger

import (
	"bytes"
	"hash/crc32"
	"raftkit/hooks/tinykv"
)

// A row is a node of a treap: keys in left are smaller, keys in right are larger, and no node has
// a lower priority than its descendants. Pseudorandom priorities keep the tree balanced.
//
// Rows are immutable once they are in a tree. An update copies the path to the row, so a root
// pointer is a snapshot of the whole database.
type row struct {
	*content
	left, right *row
	digest      tinykv.Digest // covers the whole subtree
}

// content is the data shared by all copies of a row.
type content struct {
	key, value, userMeta []byte
	version              uint64
	priority             uint32
	checksum             uint32 // covers the key and the value
}

func newRow(key, value, userMeta []byte, version uint64) *row {
	priority := priorityOf(key)
	// Mix the CRC, because CRCs are linear and changes to similar rows could otherwise cancel out
	// in a digest.
	checksum := mixHash(crc32.Update(priority, crc32.IEEETable, value))
	return &row{content: &content{key, value, userMeta, version, priority, checksum}}
}

// updateDigest recomputes the digest of a new row and returns the row.
func (r *row) updateDigest() *row {
	r.digest = r.left.subtreeDigest().Plus(r.nodeDigest()).Plus(r.right.subtreeDigest())
	return r
}

func (r *row) nodeDigest() tinykv.Digest { return tinykv.Digest{Keys: 1, Sum: r.checksum} }

func (r *row) subtreeDigest() tinykv.Digest {
	if r == nil {
		return tinykv.Digest{}
	}
	return r.digest
}

// digestBefore returns the digest of the rows with keys less than key.
func (r *row) digestBefore(key []byte) (digest tinykv.Digest) {
	for r != nil {
		if bytes.Compare(key, r.key) <= 0 {
			r = r.left
		} else {
			digest, r = digest.Plus(r.left.subtreeDigest()).Plus(r.nodeDigest()), r.right
		}
	}
	return digest
}

// priorityOf derives a priority from the key, so that equal databases have identical trees.
func priorityOf(key []byte) uint32 {
	hash := uint32(2166136261) // FNV-1a
	for _, b := range key {
		hash = (hash ^ uint32(b)) * 16777619
	}
	return mixHash(hash)
}

func mixHash(hash uint32) uint32 {
	hash = (hash ^ hash>>15) * 0x2c1b3c6d
	return hash ^ hash>>13
}

func (r *row) get(key []byte) *row {
	for r != nil {
		switch order := bytes.Compare(key, r.key); {
		case order < 0:
			r = r.left
		case order > 0:
			r = r.right
		default:
			return r
		}
	}
	return nil
}

// withRow returns a tree that contains added, replacing any row with the same key.
func (r *row) withRow(added *row) *row {
	if r == nil {
		return added.updateDigest()
	}
	order := bytes.Compare(added.key, r.key)
	switch {
	case order == 0:
		added.left, added.right = r.left, r.right
		return added.updateDigest()
	case added.priority > r.priority:
		added.left, added.right = r.split(added.key)
		return added.updateDigest()
	}
	changed := *r
	if order < 0 {
		changed.left = r.left.withRow(added)
	} else {
		changed.right = r.right.withRow(added)
	}
	return changed.updateDigest()
}

// split returns the trees of the rows before and after key, which must not be present.
func (r *row) split(key []byte) (before, after *row) {
	if r == nil {
		return nil, nil
	}
	changed := *r
	if bytes.Compare(key, r.key) < 0 {
		before, changed.left = r.left.split(key)
		return before, changed.updateDigest()
	}
	changed.right, after = r.right.split(key)
	return changed.updateDigest(), after
}

func (r *row) withoutKey(key []byte) *row {
	if r.get(key) == nil {
		return r
	}
	return r.withoutExistingKey(key)
}

// withoutExistingKey returns a tree without key, which must be present.
func (r *row) withoutExistingKey(key []byte) *row {
	changed := *r
	switch order := bytes.Compare(key, r.key); {
	case order < 0:
		changed.left = r.left.withoutExistingKey(key)
	case order > 0:
		changed.right = r.right.withoutExistingKey(key)
	default:
		return joinTrees(r.left, r.right)
	}
	return changed.updateDigest()
}

// joinTrees merges two trees. All keys in before must be less than those in after.
func joinTrees(before, after *row) *row {
	if before == nil {
		return after
	}
	if after == nil {
		return before
	}
	if before.priority > after.priority {
		changed := *before
		changed.right = joinTrees(before.right, after)
		return changed.updateDigest()
	}
	changed := *after
	changed.left = joinTrees(before, after.left)
	return changed.updateDigest()
}

// A cursor iterates over a tree in key order.
type cursor struct {
	// stack holds the rows still to visit. Each row is visited before the subtree that follows it
	// in iteration order.
	stack     []*row
	isReverse bool
}

// seek positions the cursor at key, or at the next key in iteration order. An empty key rewinds the
// cursor.
func (c *cursor) seek(r *row, key []byte) {
	c.stack = c.stack[:0]
	for r != nil {
		order := bytes.Compare(r.key, key)
		if c.isReverse {
			order = -order
		}
		if len(key) == 0 || order >= 0 {
			c.stack = append(c.stack, r)
			r, _ = c.children(r)
		} else {
			_, r = c.children(r)
		}
	}
}

// next returns the next row, or nil at the end.
func (c *cursor) next() *row {
	if len(c.stack) == 0 {
		return nil
	}
	last := len(c.stack) - 1
	found := c.stack[last]
	c.stack = c.stack[:last]
	for _, r := c.children(found); r != nil; r, _ = c.children(r) {
		c.stack = append(c.stack, r)
	}
	return found
}

// children returns the subtrees that come before and after r in iteration order.
func (c *cursor) children(r *row) (before, after *row) {
	if c.isReverse {
		return r.right, r.left
	}
	return r.left, r.right
}
