// Package adapter is the part of a lin-kv node that does not depend on its Raft library: messages
// on stdin and stdout, retries, the state machine, and a write-ahead log.
//
// The argument bug=NAME plants a bug, and facts=false leaves out the facts.
package adapter

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
)

// The bugs that an argument can plant.
const (
	LocalRead     = "local_read"      // a leader answers a read without the log
	LateSync      = "late_sync"       // entries are acknowledged before they are synced
	RetryTwice    = "retry_twice"     // a command that is in the log twice is applied twice
	VoteNotStored = "vote_not_stored" // a restart forgets the vote
)

// Library is a running Raft server.
type Library interface {
	// Propose tries once to get a command into the log, also from a follower. It does not wait.
	Propose(command []byte)
	IsLeader() bool
	// Receive takes a message from another server.
	Receive(from, kind string, body []byte)
}

// Node is this process.
type Node struct {
	ID  string
	IDs []string
	Bug string

	hasFacts bool
	library  Library
	store    store
	output   sync.Mutex
}

// Check ends the process after an error. A node that cannot write its log must not go on.
func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Encode returns a value as JSON.
func Encode(value any) []byte {
	text, err := json.Marshal(value)
	Check(err)
	return text
}

// Send writes a message. The body has its own "type".
func (n *Node) Send(to string, body any) {
	line := append(Encode(map[string]any{"src": n.ID, "dest": to, "body": body}), '\n')
	n.output.Lock()
	defer n.output.Unlock()
	_, err := os.Stdout.Write(line)
	Check(err)
}

// Claim states that no node ever gives the subject another value.
func (n *Node) Claim(subject string, number uint64, value string) {
	if n.hasFacts {
		log.Printf("hearsay: claim %s %d = %s", subject, number, value)
	}
}

func (n *Node) readArguments() {
	bugs := []string{LocalRead, LateSync, RetryTwice, VoteNotStored}
	for _, word := range os.Args[1:] {
		if bug, isBug := strings.CutPrefix(word, "bug="); isBug && slices.Contains(bugs, bug) {
			n.Bug = bug
		} else if word == "facts=false" {
			n.hasFacts = false
		} else {
			log.Fatalf("%s is neither facts=false nor bug= with one of %v", word, bugs)
		}
	}
}

// Run serves stdin until it ends. It calls start when init comes.
func Run(start func(*Node) Library) {
	log.SetFlags(0)
	log.Print("hearsay: has disk = true")
	n := &Node{hasFacts: true, store: newStore()}
	n.readArguments()
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		var message struct {
			Src  string
			Body json.RawMessage
		}
		var head struct {
			Type    string
			MsgID   int64    `json:"msg_id"`
			NodeID  string   `json:"node_id"`
			NodeIDs []string `json:"node_ids"`
		}
		Check(json.Unmarshal(lines.Bytes(), &message))
		Check(json.Unmarshal(message.Body, &head))
		switch {
		case head.Type == "init":
			n.ID, n.IDs = head.NodeID, head.NodeIDs
			n.library = start(n)
			n.Send(message.Src, reply{"type": "init_ok", "in_reply_to": head.MsgID})
		case n.library == nil: // after a restart, other messages may overtake init
		case slices.Contains(n.IDs, message.Src):
			n.library.Receive(message.Src, head.Type, message.Body)
		default:
			c := command{ID: fmt.Sprintf("%s/%d", message.Src, head.MsgID)}
			Check(json.Unmarshal(message.Body, &c))
			n.serve(c, caller{message.Src, head.MsgID})
		}
	}
	Check(lines.Err())
}
