// A node of the broadcast workload that keeps to the limits of challenge 3e. The first node is the
// hub. A ticker sends what is new: each batch in a goroutine of its own, again and again until there
// is a reply. Each node stores its values in a file, and sends them all again after a restart. It has a
// bug that stays: lua/docs/explore.md shows how the simulator finds it.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	"gossip/maelstrom"
)

type server struct {
	*maelstrom.Node
	mu      sync.Mutex
	file    *os.File
	values  map[int]bool
	pending map[string][]int // new values, by the neighbour that is to get them
}

func (s *server) neighbours() []string {
	if s.ID == s.IDs[0] {
		return s.IDs[1:]
	}
	return s.IDs[:1]
}

func (s *server) load(maelstrom.Message) error {
	file, err := os.OpenFile(s.ID+".values", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.file = file
	for lines := bufio.NewScanner(file); lines.Scan(); {
		v, err := strconv.Atoi(lines.Text())
		if err != nil {
			return err
		}
		s.values[v] = true
		for _, peer := range s.neighbours() {
			s.pending[peer] = append(s.pending[peer], v)
		}
	}
	return nil
}

func (s *server) add(values []int, from string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range values {
		if s.values[v] {
			continue
		}
		s.values[v] = true
		fmt.Fprintln(s.file, v)
		for _, peer := range s.neighbours() {
			if peer != from {
				s.pending[peer] = append(s.pending[peer], v)
			}
		}
	}
}

func (s *server) all() []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	values := make([]int, 0, len(s.values))
	for v := range s.values {
		values = append(values, v)
	}
	return values
}

func (s *server) deliver(peer string, values []int) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		_, err := s.SyncRPC(ctx, peer, map[string]any{"type": "gossip", "values": values})
		cancel()
		if err == nil {
			return
		}
		log.Printf("%s did not answer: %v", peer, err)
	}
}

func (s *server) tick() {
	for range time.Tick(300 * time.Millisecond) {
		s.mu.Lock()
		for peer, values := range s.pending {
			go s.deliver(peer, values)
		}
		clear(s.pending)
		s.mu.Unlock()
	}
}

func main() {
	s := &server{
		Node:    maelstrom.NewNode(),
		values:  map[int]bool{},
		pending: map[string][]int{},
	}
	s.Handle("init", s.load)
	s.Handle("topology", func(msg maelstrom.Message) error {
		return s.Reply(msg, map[string]any{"type": "topology_ok"})
	})
	s.Handle("broadcast", func(msg maelstrom.Message) error {
		var body struct{ Message int }
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}
		s.add([]int{body.Message}, msg.Src)
		return s.Reply(msg, map[string]any{"type": "broadcast_ok"})
	})
	s.Handle("gossip", func(msg maelstrom.Message) error {
		var body struct{ Values []int }
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}
		s.add(body.Values, msg.Src)
		return s.Reply(msg, map[string]any{"type": "gossip_ok"})
	})
	s.Handle("read", func(msg maelstrom.Message) error {
		return s.Reply(msg, map[string]any{"type": "read_ok", "messages": s.all()})
	})
	go s.tick()
	if err := s.Run(); err != nil {
		log.Fatal(err)
	}
}
