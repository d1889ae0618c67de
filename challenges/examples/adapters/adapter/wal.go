package adapter

// The write-ahead log has one record a line, as JSON. A power failure may tear the records that
// were not synced, so reading stops at the first line that is not whole.

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"time"
)

const lateSyncAfter = 100 * time.Millisecond

// WAL is a node's only file.
type WAL[Record any] struct {
	file *os.File
	bug  string
}

// OpenWAL opens or creates the log, and passes each of its records to replay.
func OpenWAL[Record any](n *Node, replay func(Record)) *WAL[Record] {
	file, err := os.OpenFile(n.ID+".wal", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	Check(err)
	data, err := io.ReadAll(file)
	Check(err)
	size := 0
	for {
		var record Record
		line, _, isWhole := bytes.Cut(data[size:], []byte("\n"))
		if !isWhole || json.Unmarshal(line, &record) != nil {
			break
		}
		replay(record)
		size += len(line) + 1
	}
	Check(file.Truncate(int64(size)))
	Check(file.Sync()) // the last process may have been killed before its sync
	folder, err := os.Open(".")
	Check(err)
	Check(folder.Sync())
	Check(folder.Close())
	return &WAL[Record]{file, n.Bug}
}

// Write appends a record.
func (w *WAL[Record]) Write(record Record) {
	_, err := w.file.Write(append(Encode(record), '\n'))
	Check(err)
}

// Sync returns when all records are on the disk.
func (w *WAL[Record]) Sync() {
	Check(w.file.Sync())
}

// SyncEntries is Sync for records that change neither term nor vote.
func (w *WAL[Record]) SyncEntries() {
	if w.bug == LateSync {
		time.AfterFunc(lateSyncAfter, w.Sync)
	} else {
		w.Sync()
	}
}
