// Package maelstrom has what Go programs for Maelstrom usually have: handlers that run in goroutines
// of their own, replies, and requests with a time limit. Everything is logged to stderr.
package maelstrom

import (
	"bufio"
	"context"
	"encoding/json"
	"log"
	"os"
	"sync"
)

type Message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type header struct {
	Type      string   `json:"type"`
	MsgID     int      `json:"msg_id"`
	InReplyTo int      `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
}

type Handler func(Message) error

type Node struct {
	ID       string
	IDs      []string
	mu       sync.Mutex
	handlers map[string]Handler
	replies  map[int]chan Message
	lastID   int
}

func NewNode() *Node {
	return &Node{
		handlers: map[string]Handler{},
		replies:  map[int]chan Message{},
	}
}

func (n *Node) Handle(kind string, handler Handler) {
	n.handlers[kind] = handler
}

// Run reads messages until stdin ends.
func (n *Node) Run() error {
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<26)
	for lines.Scan() {
		var msg Message
		var head header
		if err := json.Unmarshal(lines.Bytes(), &msg); err != nil {
			return err
		}
		if err := json.Unmarshal(msg.Body, &head); err != nil {
			return err
		}
		log.Printf("Received %s", lines.Bytes())
		if head.InReplyTo != 0 {
			n.mu.Lock()
			if reply := n.replies[head.InReplyTo]; reply != nil {
				reply <- msg
			}
			n.mu.Unlock()
			continue
		}
		if head.Type == "init" {
			n.ID, n.IDs = head.NodeID, head.NodeIDs
			if handler := n.handlers["init"]; handler != nil {
				if err := handler(msg); err != nil {
					return err
				}
			}
			n.Reply(msg, map[string]any{"type": "init_ok"})
			continue
		}
		go func() {
			if err := n.handlers[head.Type](msg); err != nil {
				log.Printf("%s failed: %v", head.Type, err)
			}
		}()
	}
	return lines.Err()
}

func (n *Node) Send(dest string, body map[string]any) error {
	line, err := json.Marshal(map[string]any{"src": n.ID, "dest": dest, "body": body})
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	log.Printf("Sent %s", line)
	_, err = os.Stdout.Write(append(line, '\n'))
	return err
}

func (n *Node) Reply(request Message, body map[string]any) error {
	var head header
	if err := json.Unmarshal(request.Body, &head); err != nil {
		return err
	}
	body["in_reply_to"] = head.MsgID
	return n.Send(request.Src, body)
}

// SyncRPC sends a request and waits for the reply, or until the context ends.
func (n *Node) SyncRPC(ctx context.Context, dest string, body map[string]any) (Message, error) {
	reply := make(chan Message, 1)
	n.mu.Lock()
	n.lastID++
	id := n.lastID
	n.replies[id] = reply
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		delete(n.replies, id)
		n.mu.Unlock()
	}()
	body["msg_id"] = id
	if err := n.Send(dest, body); err != nil {
		return Message{}, err
	}
	select {
	case msg := <-reply:
		return msg, nil
	case <-ctx.Done():
		return Message{}, ctx.Err()
	}
}
