package main

import (
	"encoding/json"
	"errors"
	"io"
	"math/rand"
	"strings"
	"sync"
	"time"

	"../adapter"
	"github.com/hashicorp/raft"
)

const callTimeout = time.Second

// A request or its response, whose type ends with "_ok".
type body struct {
	Type   string          `json:"type"`
	Call   int64           `json:"call"`
	Fields json.RawMessage `json:"fields"`
}

// transport is a raft.Transport. A server's address is its id.
type transport struct {
	sync.Mutex
	node     *adapter.Node
	requests chan raft.RPC
	lastCall int64
	calls    map[int64]chan []byte
	ledTerm  uint64
}

// Calls count from a random number. Otherwise a late response to the process before a restart
// could pass for the response to a new call, which cannot happen with TCP.
func newTransport(node *adapter.Node) *transport {
	return &transport{node: node, requests: make(chan raft.RPC, 1024),
		lastCall: rand.Int63n(1 << 40), calls: map[int64]chan []byte{}}
}

func (t *transport) call(to raft.ServerID, kind string, request, response any) error {
	answer := make(chan []byte, 1)
	t.Lock()
	t.lastCall++
	call := t.lastCall
	t.calls[call] = answer
	t.Unlock()
	t.node.Send(string(to), body{kind, call, adapter.Encode(request)})
	timer := time.NewTimer(callTimeout)
	defer timer.Stop()
	select {
	case text := <-answer:
		return json.Unmarshal(text, response)
	case <-timer.C:
		t.take(call)
		return errors.New("timed out")
	}
}

// take ends a call. It returns nil if the call has ended already, as for a copy of a response.
func (t *transport) take(call int64) chan []byte {
	t.Lock()
	defer t.Unlock()
	answer := t.calls[call]
	delete(t.calls, call)
	return answer
}

func (t *transport) receive(from, kind string, text []byte) {
	var b body
	adapter.Check(json.Unmarshal(text, &b))
	if strings.HasSuffix(kind, "_ok") {
		if answer := t.take(b.Call); answer != nil {
			answer <- b.Fields
		}
		return
	}
	var request any = &raft.AppendEntriesRequest{}
	if kind == "request_vote" {
		request = &raft.RequestVoteRequest{}
	}
	adapter.Check(json.Unmarshal(b.Fields, request))
	responses := make(chan raft.RPCResponse, 1)
	t.requests <- raft.RPC{Command: request, RespChan: responses}
	go func() {
		if r := <-responses; r.Error == nil {
			t.node.Send(from, body{kind + "_ok", b.Call, adapter.Encode(r.Response)})
		}
	}()
}

// Only the leader of a term sends its entries.
func (t *transport) claimLead(term uint64) {
	t.Lock()
	defer t.Unlock()
	if term != t.ledTerm {
		t.ledTerm = term
		t.node.Claim("the leader of term", term, t.node.ID)
	}
}

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress,
	request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	t.claimLead(request.Term)
	return t.call(to, "append_entries", request, response)
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.call(to, "request_vote", request, response)
}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline,
	error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) InstallSnapshot(raft.ServerID, raft.ServerAddress, *raft.InstallSnapshotRequest,
	*raft.InstallSnapshotResponse, io.Reader) error {
	return errNoSnapshots
}

func (t *transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest,
	*raft.TimeoutNowResponse) error {
	return errors.New("this adapter does not transfer leadership")
}

func (t *transport) Consumer() <-chan raft.RPC     { return t.requests }
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.node.ID) }

func (t *transport) EncodePeer(_ raft.ServerID, at raft.ServerAddress) []byte { return []byte(at) }
func (t *transport) DecodePeer(at []byte) raft.ServerAddress                  { return raft.ServerAddress(at) }

// Heartbeats wait in line with the other requests, which the interface allows.
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}
