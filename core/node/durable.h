/* durable.h - keeps logs (store/log.h) on disk: each change is in a write-ahead log (store/wal.h)
 * in a file of the node. */
#ifndef HEARSAY_NODE_DURABLE_H
#define HEARSAY_NODE_DURABLE_H

#include "node/node_data.h"
#include "node/task.h"
#include "store/log.h"
#include "store/wal.h"

struct durable {
  struct node *node;
  struct log *log;
  struct bytes name; /* of the file */
  struct wal wal;
  struct heap waiting; /* for news from the disk */
};

/* Reads the file with this name into the log, which must be empty, or makes the file. From here on
 * it gets all changes of the log. The node must have its id. Returns 0; or -1 with `e` filled when
 * the file cannot be opened or read, or is damaged, and then it is as it was. O(its length). */
int durable_open(struct durable *d, struct node *n, struct log *log, struct slice name,
                 struct error *e);

/* Closes the file, if it is open. Tasks that wait go on, and are told so. */
void durable_close(struct durable *d);

/* Begins to copy what the log has into a new file, which will replace this one. It also happens by
 * itself, when less than half of the records are needed. Returns 0, or -1 with wal.given_up
 * filled. */
int durable_rewrite(struct durable *d);

#endif
