package main

import (
	"strings"

	"../adapter"
	"github.com/hashicorp/raft"
)

// A change of the storage. Only some fields are set.
type record struct {
	Entries []*raft.Log       `json:",omitempty"`
	Delete  []uint64          `json:",omitempty"` // the first and the last index
	Texts   map[string][]byte `json:",omitempty"`
	Numbers map[string]uint64 `json:",omitempty"`
}

// storage is a raft.LogStore and a raft.StableStore. It reads from memory.
type storage struct {
	*raft.InmemStore
	node *adapter.Node
	wal  *adapter.WAL[record]
}

func openStorage(node *adapter.Node) *storage {
	s := &storage{InmemStore: raft.NewInmemStore(), node: node}
	s.wal = adapter.OpenWAL(node, s.remember)
	return s
}

// bootstrap stores the list of servers in an empty log. raft.BootstrapCluster writes a term and
// then an entry, and a node that is killed between them never starts again. So it writes to
// memory, and one record has both.
func (s *storage) bootstrap(config *raft.Config, network raft.Transport) {
	if last, _ := s.LastIndex(); last > 0 {
		return
	}
	var members raft.Configuration
	for _, id := range s.node.IDs {
		members.Servers = append(members.Servers,
			raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	var first raft.Log
	memory := raft.NewInmemStore()
	adapter.Check(raft.BootstrapCluster(config, memory, memory, raft.NewDiscardSnapshotStore(),
		network, members))
	adapter.Check(memory.GetLog(1, &first))
	adapter.Check(s.save(record{Entries: []*raft.Log{&first},
		Numbers: map[string]uint64{"CurrentTerm": first.Term}}, s.wal.Sync))
}

func (s *storage) remember(r record) {
	adapter.Check(s.InmemStore.StoreLogs(r.Entries))
	if r.Delete != nil {
		adapter.Check(s.InmemStore.DeleteRange(r.Delete[0], r.Delete[1]))
	}
	for key, text := range r.Texts {
		adapter.Check(s.InmemStore.Set([]byte(key), text))
	}
	for key, number := range r.Numbers {
		adapter.Check(s.InmemStore.SetUint64([]byte(key), number))
	}
}

func (s *storage) save(r record, sync func()) error {
	s.wal.Write(r)
	sync()
	s.remember(r)
	return nil
}

func (s *storage) saveKey(key []byte, r record) error {
	if s.node.Bug == adapter.VoteNotStored && strings.HasPrefix(string(key), "LastVote") {
		s.remember(r)
		return nil
	}
	return s.save(r, s.wal.Sync)
}

func (s *storage) StoreLog(entry *raft.Log) error {
	return s.StoreLogs([]*raft.Log{entry})
}

func (s *storage) StoreLogs(entries []*raft.Log) error {
	return s.save(record{Entries: entries}, s.wal.SyncEntries)
}

func (s *storage) DeleteRange(first, last uint64) error {
	return s.save(record{Delete: []uint64{first, last}}, s.wal.SyncEntries)
}

func (s *storage) Set(key, text []byte) error {
	return s.saveKey(key, record{Texts: map[string][]byte{string(key): text}})
}

func (s *storage) SetUint64(key []byte, number uint64) error {
	return s.saveKey(key, record{Numbers: map[string]uint64{string(key): number}})
}
