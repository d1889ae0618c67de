// A lin-kv node on hashicorp/raft, with its DefaultConfig. The library does not forward, so a
// follower sends its commands to the leader that it knows. Its first snapshot would come after
// 8,192 entries; this adapter takes none.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"math"

	"../adapter"
	"github.com/hashicorp/raft"
)

var errNoSnapshots = errors.New("this adapter has no snapshots")

type forward struct {
	Type    string          `json:"type"`
	Command json.RawMessage `json:"command"`
}

// The library calls a server as its raft.FSM.
type server struct {
	node      *adapter.Node
	raft      *raft.Raft
	transport *transport
}

func (s *server) Apply(entry *raft.Log) any {
	s.node.Apply(entry.Index, entry.Data)
	return nil
}

func (s *server) Snapshot() (raft.FSMSnapshot, error) { return nil, errNoSnapshots }
func (s *server) Restore(io.ReadCloser) error         { return errNoSnapshots }
func (s *server) IsLeader() bool                      { return s.raft.State() == raft.Leader }

func (s *server) Propose(command []byte) {
	if leader := string(s.raft.Leader()); leader == s.node.ID {
		go s.raft.Apply(command, 0)
	} else if leader != "" {
		s.node.Send(leader, forward{"forward", command})
	}
}

func (s *server) Receive(from, kind string, body []byte) {
	if kind != "forward" {
		s.transport.receive(from, kind, body)
		return
	}
	var f forward
	adapter.Check(json.Unmarshal(body, &f))
	go s.raft.Apply(f.Command, 0) // a follower refuses, so no command travels in a circle
}

func start(node *adapter.Node) adapter.Library {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(node.ID), "INFO"
	config.SnapshotThreshold = math.MaxUint64
	s := &server{node: node, transport: newTransport(node)}
	disk := openStorage(node)
	disk.bootstrap(config, s.transport)
	var err error
	s.raft, err = raft.NewRaft(config, s, disk, disk, raft.NewDiscardSnapshotStore(), s.transport)
	adapter.Check(err)
	return s
}

func main() {
	adapter.Run(start)
}
