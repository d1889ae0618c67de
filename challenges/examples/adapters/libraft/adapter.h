/* adapter.h - a lin-kv node on Canonical's libraft, with its default timers. One thread does
 * everything. The log is never compacted, so there are no snapshots.
 *
 * The argument bug=NAME plants a bug, and facts=false leaves out the facts. */
#ifndef ADAPTER_H
#define ADAPTER_H

#include <jansson.h>
#include <raft.h>
#include <stdlib.h>

enum bug {
  NO_BUG,
  LOCAL_READ,      /* a leader answers a read without the log */
  LATE_SYNC,       /* entries are acknowledged before they are synced */
  RETRY_TWICE,     /* a command that is in the log twice is applied twice */
  VOTE_NOT_STORED, /* a restart forgets the vote */
};

struct node {
  const char *id;
  json_t *ids; /* the server with the raft_id i is at index i - 1 */
  enum bug bug;
  bool has_facts;
  struct raft raft;
};

extern struct node node;

/* Ends the process unless a condition holds. A node that cannot write its log must not go on. */
static inline void require(bool condition, const char *what)
{
  if (!condition) {
    fprintf(stderr, "error: cannot %s\n", what);
    exit(1);
  }
}

/* main.c */

raft_time now_ms(void);
/* Writes a value and a line break in one call, and releases the value. */
void write_line(int file, json_t *value);
/* Writes a message, and releases the body. */
void send_body(const char *to, json_t *body);
/* States that no node ever gives the subject another value. */
void claim(const char *subject, unsigned long long number, const char *value);
const char *text_at(json_t *object, const char *key);
unsigned long long number_at(json_t *object, const char *key);

/* entries.c: entries as JSON */

json_t *entries_encode(const struct raft_entry entries[], size_t count);
/* Returns entries that share one batch, for the library to free; NULL for an empty list. */
struct raft_entry *entries_decode(json_t *list);

/* network.c */

/* Sets `send`. */
void network_fill(struct raft_io *io);
void network_receive(struct raft_io *io, raft_io_recv_cb receive, raft_id from, json_t *body);
/* Tells the library of one message that has left. Returns false if there is none. */
bool network_complete(void);

/* disk.c */

/* Reads the write-ahead log, and sets the functions of the storage. */
void disk_open(struct raft_io *io);
/* Syncs one append, and tells the library. Returns false if there is none. */
bool disk_complete(void);
void disk_tick(void);

/* store.c */

void store_open(struct raft_fsm *fsm);
/* Takes a request of a client. */
void store_serve(const char *client, json_t *body);
/* Appends a command to the log, if this node leads. */
void store_append(json_t *command);
/* Repeats the commands that have no answer yet. */
void store_tick(void);

#endif
