// Package raftstore implements a store and its peers, with the same identifiers as TinyKV.
package raftstore

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/Connor1996/badger"

	"tinykv/kv/raftstore/meta"
	"tinykv/kv/util/engine_util"
	"tinykv/proto/pkg/eraftpb"
	"tinykv/proto/pkg/metapb"
	"tinykv/proto/pkg/raft_serverpb"
	"tinykv/raft"
)

func stateKey(region uint64) []byte  { return []byte(fmt.Sprintf("raft_state_%d", region)) }
func logPrefix(region uint64) string { return fmt.Sprintf("raft_log_%d_", region) }

// A Peer is a store's replica of a region.
type Peer struct {
	node    *raft.RawNode
	region  *metapb.Region
	meta    *metapb.Peer
	engines *engine_util.Engines
	saved   string
	waiting map[uint64]Request // pending requests, keyed by log index
}

func NewPeer(engines *engine_util.Engines, region *metapb.Region, self *metapb.Peer) *Peer {
	applied := appliedIndex(engines.Kv, region.Id)
	storage := &peerStorage{engines.Raft, engines.Kv, region.Id}
	node := raft.NewRawNode(self.Id, members(region), storage, applied)
	return &Peer{node: node, region: region, meta: self, engines: engines,
		waiting: map[uint64]Request{}}
}

func members(region *metapb.Region) (ids []uint64) {
	for _, peer := range region.Peers {
		ids = append(ids, peer.Id)
	}
	return ids
}

// step passes a message to Raft, unless its sender or its recipient is a removed peer.
func (p *Peer) step(message *raft_serverpb.RaftMessage) {
	sender := p.region.PeerOn(message.FromPeer.StoreId)
	if message.ToPeer.Id == p.meta.Id && sender != nil && sender.Id == message.FromPeer.Id {
		p.node.Step(*message.Message)
	}
}

func (p *Peer) propose(request Request) {
	index, ok := p.node.Propose([]byte(request.Command))
	if !ok {
		close(request.Answer)
		return
	}
	p.waiting[index] = request
}

// handleReady persists state, sends messages and applies committed entries.
func (p *Peer) handleReady(store *Store) error {
	ready := p.node.Ready()
	if err := p.save(ready); err != nil {
		return err
	}
	for i := range ready.Messages {
		p.send(store.transport, &ready.Messages[i])
	}
	for _, entry := range ready.Committed {
		answer, isDone, err := p.apply(store, entry)
		if err != nil || store.peerOf(p.region.Id) != p {
			return err
		}
		if request, ok := p.waiting[entry.Index]; ok {
			delete(p.waiting, entry.Index)
			if isDone && request.Command == string(entry.Data) {
				request.Answer <- answer
			} else {
				close(request.Answer)
			}
		}
	}
	p.node.Advance(ready)
	return nil
}

func (p *Peer) send(transport Transport, message *eraftpb.Message) {
	for _, to := range p.region.Peers {
		if to.Id == message.To {
			// Raft retransmits lost messages.
			_ = transport.Send(&raft_serverpb.RaftMessage{RegionId: p.region.Id, FromPeer: p.meta,
				ToPeer: to, Message: message})
		}
	}
}

func (p *Peer) save(ready raft.Ready) error {
	state := fmt.Sprintf("%d %d %d", ready.Term, ready.Vote, ready.Last)
	if state == p.saved && len(ready.Entries) == 0 {
		return nil
	}
	p.saved = state
	batch := &engine_util.WriteBatch{}
	local := &raft_serverpb.RaftLocalState{LastIndex: ready.Last,
		HardState: eraftpb.HardState{Term: ready.Term, Vote: ready.Vote}}
	if err := batch.SetMeta(meta.RaftStateKey(p.region.Id), local); err != nil {
		return err
	}
	if err := batch.WriteToDB(p.engines.Raft); err != nil {
		return err
	}
	return p.engines.Raft.Update(func(txn *badger.Txn) error {
		for _, entry := range ready.Entries {
			value := make([]byte, 8, 8+len(entry.Data))
			binary.BigEndian.PutUint64(value, entry.Term)
			key := fmt.Sprintf("%s%016x", logPrefix(p.region.Id), entry.Index)
			if err := txn.Set([]byte(key), append(value, entry.Data...)); err != nil {
				return err
			}
		}
		return txn.Set(stateKey(p.region.Id), []byte(state))
	})
}

// apply executes a write ("key=value"), a read or a region change. The data and the applied index
// are written atomically.
func (p *Peer) apply(store *Store, entry eraftpb.Entry) (answer string, isDone bool, err error) {
	parts := strings.SplitN(string(entry.Data), "=", 2)
	batch := &engine_util.WriteBatch{}
	state := &raft_serverpb.RaftApplyState{AppliedIndex: entry.Index}
	if err := batch.SetMeta(meta.ApplyStateKey(p.region.Id), state); err != nil {
		return "", false, err
	}
	if regions := decodeChange(entry.Data); regions != nil {
		return "", true, store.applyChange(p, regions, batch)
	}
	isDone = parts[0] == "" || p.region.Has(parts[0])
	if len(parts) == 2 && isDone {
		batch.SetCF("default", []byte(parts[0]), []byte(parts[1]))
	}
	if err := batch.WriteToDB(p.engines.Kv); err != nil {
		return "", false, err
	}
	err = p.engines.Kv.View(func(txn *badger.Txn) error {
		item, err := txn.Get(engine_util.KeyWithCF("default", []byte(parts[0])))
		if err == badger.ErrKeyNotFound {
			return nil
		}
		if err == nil {
			value, _ := item.Value()
			answer = string(value)
		}
		return err
	})
	return answer, isDone, err
}

// appliedIndex returns the persisted applied index.
func appliedIndex(db *badger.DB, region uint64) (index uint64) {
	_ = db.View(func(txn *badger.Txn) error {
		item, err := txn.Get(meta.ApplyStateKey(region))
		if err != nil {
			return err
		}
		value, err := item.Value()
		index, _ = binary.Uvarint(value[1:])
		return err
	})
	return index
}

type peerStorage struct {
	db, data *badger.DB
	region   uint64
}

// FirstIndex always returns 1, but opens a KV transaction, as some student solutions do.
func (s *peerStorage) FirstIndex() (uint64, error) {
	return 1, s.data.View(func(*badger.Txn) error { return nil })
}

func (s *peerStorage) InitialState() (term, vote uint64, entries []eraftpb.Entry) {
	txn := s.db.NewTransaction(false)
	defer txn.Discard()
	item, err := txn.Get(stateKey(s.region))
	if err != nil {
		return 0, 0, nil
	}
	last := uint64(0)
	state, _ := item.Value()
	fmt.Sscan(string(state), &term, &vote, &last)
	it := txn.NewIterator(badger.DefaultIteratorOptions)
	defer it.Close()
	prefix := []byte(logPrefix(s.region))
	for it.Seek(prefix); it.ValidForPrefix(prefix); it.Next() {
		value, _ := it.Item().ValueCopy(nil)
		if index := uint64(len(entries) + 1); index <= last {
			entries = append(entries, eraftpb.Entry{Index: index,
				Term: binary.BigEndian.Uint64(value), Data: value[8:]})
		}
	}
	return term, vote, entries
}
