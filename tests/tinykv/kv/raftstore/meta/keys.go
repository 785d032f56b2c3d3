// Package meta defines the keys of a store's region metadata.
package meta

import "encoding/binary"

func key(regionID uint64, suffix byte) []byte {
	key := make([]byte, 11)
	key[0], key[1], key[10] = 1, 2, suffix
	binary.BigEndian.PutUint64(key[2:], regionID)
	return key
}

func RaftLogKey(regionID, index uint64) []byte {
	end := make([]byte, 8)
	binary.BigEndian.PutUint64(end, index)
	return append(key(regionID, 1), end...)
}

func RaftStateKey(regionID uint64) []byte  { return key(regionID, 2) }
func ApplyStateKey(regionID uint64) []byte { return key(regionID, 3) }

// RegionPrefix is the prefix of all region state keys.
var RegionPrefix = []byte{1, 3}

func RegionStateKey(regionID uint64) []byte {
	state := key(regionID, 1)
	copy(state, RegionPrefix)
	return state
}
