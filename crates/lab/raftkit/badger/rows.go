package badger

import (
	"bytes"
	"hash/crc32"
	"raftkit"
)

// A row is a node of a treap: keys in before are smaller, keys in after are larger, and no node has
// a lower priority than its descendants. Pseudorandom priorities keep the tree balanced.
//
// Rows are immutable once they are in a tree. An update copies the path to the row, so a root
// pointer is a snapshot of the whole database.
type row struct {
	*content
	before, after *row
	digest        raftkit.Digest // covers the whole subtree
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
	// CRCs are linear, so those of similar rows could cancel each other in a sum.
	checksum := mixed(crc32.Update(priority, crc32.IEEETable, value))
	return &row{content: &content{key, value, userMeta, version, priority, checksum}}
}

// summed recomputes the digest of a new row and returns the row.
func (r *row) summed() *row {
	r.digest = r.before.total().Plus(r.own()).Plus(r.after.total())
	return r
}

func (r *row) own() raftkit.Digest { return raftkit.Digest{Keys: 1, Sum: r.checksum} }

func (r *row) total() raftkit.Digest {
	if r == nil {
		return raftkit.Digest{}
	}
	return r.digest
}

// digestBefore returns the digest of the rows with keys less than key.
func (r *row) digestBefore(key []byte) (digest raftkit.Digest) {
	for r != nil {
		if bytes.Compare(key, r.key) <= 0 {
			r = r.before
		} else {
			digest, r = digest.Plus(r.before.total()).Plus(r.own()), r.after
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
	return mixed(hash)
}

func mixed(hash uint32) uint32 {
	hash = (hash ^ hash>>15) * 0x2c1b3c6d
	return hash ^ hash>>13
}

func (r *row) get(key []byte) *row {
	for r != nil {
		switch order := bytes.Compare(key, r.key); {
		case order < 0:
			r = r.before
		case order > 0:
			r = r.after
		default:
			return r
		}
	}
	return nil
}

// with returns a tree that contains added, replacing any row with the same key.
func (r *row) with(added *row) *row {
	if r == nil {
		return added.summed()
	}
	order := bytes.Compare(added.key, r.key)
	switch {
	case order == 0:
		added.before, added.after = r.before, r.after
		return added.summed()
	case added.priority > r.priority:
		added.before, added.after = r.split(added.key)
		return added.summed()
	}
	changed := *r
	if order < 0 {
		changed.before = r.before.with(added)
	} else {
		changed.after = r.after.with(added)
	}
	return changed.summed()
}

// split returns the trees of the rows before and after key, which must not be present.
func (r *row) split(key []byte) (before, after *row) {
	if r == nil {
		return nil, nil
	}
	changed := *r
	if bytes.Compare(key, r.key) < 0 {
		before, changed.before = r.before.split(key)
		return before, changed.summed()
	}
	changed.after, after = r.after.split(key)
	return changed.summed(), after
}

func (r *row) without(key []byte) *row {
	if r.get(key) == nil {
		return r
	}
	return r.remove(key)
}

// remove returns a tree without key, which must be present.
func (r *row) remove(key []byte) *row {
	changed := *r
	switch order := bytes.Compare(key, r.key); {
	case order < 0:
		changed.before = r.before.remove(key)
	case order > 0:
		changed.after = r.after.remove(key)
	default:
		return join(r.before, r.after)
	}
	return changed.summed()
}

// join merges two trees. All keys in before must be less than those in after.
func join(before, after *row) *row {
	if before == nil {
		return after
	}
	if after == nil {
		return before
	}
	if before.priority > after.priority {
		changed := *before
		changed.after = join(before.after, after)
		return changed.summed()
	}
	changed := *after
	changed.before = join(before, after.before)
	return changed.summed()
}

// A cursor iterates over a tree in key order.
type cursor struct {
	// waiting is the stack of rows to visit. Each row is visited before its later subtree.
	waiting   []*row
	isReverse bool
}

// seek positions the cursor at key, or at the next key in iteration order. An empty key rewinds it.
func (c *cursor) seek(r *row, key []byte) {
	c.waiting = c.waiting[:0]
	for r != nil {
		order := bytes.Compare(r.key, key)
		if c.isReverse {
			order = -order
		}
		if len(key) == 0 || order >= 0 {
			c.waiting = append(c.waiting, r)
			r = c.earlier(r)
		} else {
			r = c.later(r)
		}
	}
}

// next returns the next row, or nil at the end.
func (c *cursor) next() *row {
	if len(c.waiting) == 0 {
		return nil
	}
	last := len(c.waiting) - 1
	found := c.waiting[last]
	c.waiting = c.waiting[:last]
	for r := c.later(found); r != nil; r = c.earlier(r) {
		c.waiting = append(c.waiting, r)
	}
	return found
}

func (c *cursor) earlier(r *row) *row {
	if c.isReverse {
		return r.after
	}
	return r.before
}

func (c *cursor) later(r *row) *row {
	if c.isReverse {
		return r.before
	}
	return r.after
}
