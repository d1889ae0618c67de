// Broadcast with a goroutine for each message. Unacknowledged values go out again every second.
package main

import (
	"bufio"
	"encoding/json"
	"math/rand"
	"os"
	"sync"
	"time"
)

type object = map[string]any
type owed struct {
	peer  string
	value float64
}

var (
	mu, out sync.Mutex
	me      string
	peers   []any
	seen    = map[float64]bool{}
	pending = map[owed]bool{}
)

func send(dest string, body object) {
	line, _ := json.Marshal(object{"src": me, "dest": dest, "body": body})
	out.Lock()
	defer out.Unlock()
	os.Stdout.Write(append(line, '\n'))
}

func handle(src string, body object) {
	kind := body["type"].(string)
	reply := object{"type": kind + "_ok", "in_reply_to": body["msg_id"]}
	mu.Lock()
	defer mu.Unlock()
	value, _ := body["message"].(float64)
	switch kind {
	case "init":
		me = body["node_id"].(string)
	case "topology":
		peers = body["topology"].(object)[me].([]any)
	case "read":
		values := []float64{}
		for v := range seen {
			values = append(values, v)
		}
		reply["messages"] = values
	case "gossip_ok":
		delete(pending, owed{src, value})
		return
	default:
		for _, peer := range peers {
			if !seen[value] && peer != src {
				pending[owed{peer.(string), value}] = true
				send(peer.(string), object{"type": "gossip", "message": value})
			}
		}
		seen[value] = true
		if kind == "gossip" {
			reply = object{"type": "gossip_ok", "message": value}
		}
	}
	send(src, reply)
}

func main() {
	go func() {
		for {
			time.Sleep(time.Duration(1000+rand.Intn(100)) * time.Millisecond)
			mu.Lock()
			for o := range pending {
				send(o.peer, object{"type": "gossip", "message": o.value})
			}
			mu.Unlock()
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m struct {
			Src  string
			Body object
		}
		json.Unmarshal(lines.Bytes(), &m)
		go handle(m.Src, m.Body)
	}
}
