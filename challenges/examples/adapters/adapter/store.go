package adapter

// Every request becomes a command in the log, reads too. The node that got the request answers it
// when it applies that command, so the leader sends no results back.

import (
	"encoding/json"
	"sync"
	"time"
)

const (
	retryAfter = 500 * time.Millisecond
	attempts   = 10
)

// Maelstrom's error codes.
const (
	timeout            = 0
	notSupported       = 10
	keyDoesNotExist    = 20
	preconditionFailed = 22
)

type command struct {
	ID    string          `json:"id"` // the client and its msg_id: the same in each retry
	Type  string          `json:"type"`
	Key   json.RawMessage `json:"key"`
	Value json.RawMessage `json:"value,omitempty"`
	From  json.RawMessage `json:"from,omitempty"`
	To    json.RawMessage `json:"to,omitempty"`
}

type caller struct {
	client string
	msgID  int64
}

type reply map[string]any

type store struct {
	sync.Mutex
	values  map[string]json.RawMessage
	applied map[string]bool   // by command; a service that runs for long would expire these
	waiting map[string]caller // by command
}

func newStore() store {
	return store{values: map[string]json.RawMessage{}, applied: map[string]bool{},
		waiting: map[string]caller{}}
}

func failure(code int) reply {
	return reply{"type": "error", "code": code}
}

func (s *store) execute(c command) reply {
	value, exists := s.values[string(c.Key)]
	switch {
	case c.Type == "write":
		s.values[string(c.Key)] = c.Value
		return reply{"type": "write_ok"}
	case c.Type != "read" && c.Type != "cas":
		return failure(notSupported)
	case !exists:
		return failure(keyDoesNotExist)
	case c.Type == "read":
		return reply{"type": "read_ok", "value": value}
	case string(value) != string(c.From):
		return failure(preconditionFailed)
	}
	s.values[string(c.Key)] = c.To
	return reply{"type": "cas_ok"}
}

// answer needs the store's lock.
func (n *Node) answer(id string, body reply) {
	if to, isWaiting := n.store.waiting[id]; isWaiting {
		delete(n.store.waiting, id)
		body["in_reply_to"] = to.msgID
		n.Send(to.client, body)
	}
}

func (n *Node) serve(c command, from caller) {
	isLocal := n.Bug == LocalRead && c.Type == "read" && n.library.IsLeader()
	n.store.Lock()
	n.store.waiting[c.ID] = from
	if isLocal {
		n.answer(c.ID, n.store.execute(c))
	}
	n.store.Unlock()
	n.propose(c, attempts)
}

// propose repeats a command until it has its answer. An earlier attempt may still commit after the
// last one, so the error is the indefinite one.
func (n *Node) propose(c command, attemptsLeft int) {
	n.store.Lock()
	if attemptsLeft == 0 {
		n.answer(c.ID, failure(timeout))
	}
	_, isWaiting := n.store.waiting[c.ID]
	n.store.Unlock()
	if isWaiting {
		n.library.Propose(Encode(c))
		time.AfterFunc(retryAfter, func() { n.propose(c, attemptsLeft-1) })
	}
}

// Apply executes a committed command. After a restart the library applies the whole log again.
func (n *Node) Apply(index uint64, data []byte) {
	var c command
	Check(json.Unmarshal(data, &c))
	n.Claim("the command at index", index, c.ID)
	n.store.Lock()
	defer n.store.Unlock()
	if !n.store.applied[c.ID] || n.Bug == RetryTwice {
		n.store.applied[c.ID] = true
		n.answer(c.ID, n.store.execute(c))
	}
}
