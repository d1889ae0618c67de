// A lin-kv node on etcd's raft, with the timers of etcd's server. The library forwards proposals
// itself. The log is never compacted, so there are no snapshots to send.
package main

import (
	"encoding/json"
	"log"
	"math"
	"slices"
	"sync"
	"time"

	"../adapter"
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

const tick = 100 * time.Millisecond

// A message with its type as a name. The outer fields hide those of raftpb.Message.
type body struct {
	raftpb.Message
	Type     string    `json:"type"`
	Snapshot *struct{} `json:"snapshot,omitempty"`
}

type record struct {
	State   raftpb.HardState
	Entries []raftpb.Entry
}

type server struct {
	sync.Mutex
	node    *adapter.Node
	raft    *raft.RawNode
	storage *raft.MemoryStorage
	wal     *adapter.WAL[record]
	state   raftpb.HardState
}

func (s *server) remember(r record) {
	s.state = r.State
	adapter.Check(s.storage.SetHardState(r.State))
	adapter.Check(s.storage.Append(r.Entries))
}

func (s *server) save(ready raft.Ready) {
	r, before := record{ready.HardState, ready.Entries}, s.state
	if raft.IsEmptyHardState(r.State) {
		if len(r.Entries) == 0 {
			return
		}
		r.State = before
	}
	s.remember(r)
	if s.node.Bug == adapter.VoteNotStored {
		r.State.Vote = raft.None
	}
	s.wal.Write(r)
	if s.state.Term != before.Term || s.state.Vote != before.Vote {
		s.wal.Sync()
	} else if ready.MustSync {
		s.wal.SyncEntries()
	}
}

// step calls the library, and then does what it asks for: save, send and apply, in that order.
func (s *server) step(call func()) {
	s.Lock()
	defer s.Unlock()
	call()
	for s.raft.HasReady() {
		ready := s.raft.Ready()
		s.save(ready)
		if ready.SoftState != nil && ready.RaftState == raft.StateLeader {
			s.node.Claim("the leader of term", s.state.Term, s.node.ID)
		}
		for _, message := range ready.Messages {
			s.node.Send(s.node.IDs[message.To-1], body{Message: message, Type: message.Type.String()})
		}
		for _, entry := range ready.CommittedEntries {
			if len(entry.Data) > 0 { // a new leader appends an empty entry
				s.node.Apply(entry.Index, entry.Data)
			}
		}
		s.raft.Advance(ready)
	}
}

// Propose and Receive ignore errors: those mean that the library has dropped the message.
func (s *server) Propose(command []byte) {
	s.step(func() { _ = s.raft.Propose(command) })
}

func (s *server) Receive(_, kind string, text []byte) {
	var b body
	adapter.Check(json.Unmarshal(text, &b))
	b.Message.Type = raftpb.MessageType(raftpb.MessageType_value[kind])
	s.step(func() { _ = s.raft.Step(b.Message) })
}

func (s *server) IsLeader() bool {
	s.Lock()
	defer s.Unlock()
	return s.raft.BasicStatus().RaftState == raft.StateLeader
}

func start(node *adapter.Node) adapter.Library {
	s := &server{node: node, storage: raft.NewMemoryStorage()}
	first := raftpb.SnapshotMetadata{Index: 1, Term: 1}
	for i := range node.IDs {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(i+1))
	}
	adapter.Check(s.storage.ApplySnapshot(raftpb.Snapshot{Metadata: first}))
	s.wal = adapter.OpenWAL(node, s.remember)
	var err error
	s.raft, err = raft.NewRawNode(&raft.Config{
		ID: uint64(slices.Index(node.IDs, node.ID) + 1), Storage: s.storage,
		ElectionTick: 10, HeartbeatTick: 1, CheckQuorum: true,
		MaxSizePerMsg: math.MaxUint16, MaxInflightMsgs: 512,
		Logger: &raft.DefaultLogger{Logger: log.Default()},
	})
	adapter.Check(err)
	go func() {
		for range time.Tick(tick) {
			s.step(s.raft.Tick)
		}
	}()
	return s
}

func main() {
	adapter.Run(start)
}
