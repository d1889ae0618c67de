// Unique ids with a race: next reads and writes the counter under two separate locks.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"sync"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	mu      sync.Mutex
	counter int
)

func next() int {
	mu.Lock()
	n := counter
	mu.Unlock()
	fmt.Fprintln(os.Stderr, "made", n)
	mu.Lock()
	counter = n + 1
	mu.Unlock()
	return n
}

func handle(m message) {
	reply := map[string]any{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
	if m.Body["type"] == "generate" {
		reply["id"] = fmt.Sprint(m.Dest, "-", next())
	}
	line, _ := json.Marshal(message{m.Dest, m.Src, reply})
	os.Stdout.Write(append(line, '\n'))
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		go handle(m)
	}
}
