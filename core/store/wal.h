/* wal.h - a write-ahead log: one file that holds the changes and the values of some logs
 * (store/log.h).
 *
 * Each change is written at once, and is durable after the next sync. If the disk is full, changes
 * wait in memory. store/rewrite.h compacts the file.
 *
 * Functions that return an int return 0, or -1 with `e` filled. */
#ifndef HEARSAY_STORE_WAL_H
#define HEARSAY_STORE_WAL_H

#include "store/log.h"
#include "store/wal_file.h"

enum wal_state {
  WAL_IDLE,     /* no rewrite is under way */
  WAL_COPIES,   /* the new file lacks records */
  WAL_SWITCHES, /* it has all, and its last sync runs. Other syncs wait for that one */
  WAL_RENAMES   /* it is the current file, and its name is being synced */
};

/* The state of store/rewrite.c. */
struct rewrite {
  struct wal_file next;
  struct file_sync request;
  uint64_t copied;    /* the position in the current file */
  uint64_t first_end; /* of the current file, when the rewrite began or replaced it */
  uint64_t seen_end;  /* of the current file, at the last step */
  size_t step_bytes, max_step_bytes;
};

struct wal {
  struct log_store store; /* must be first */
  struct log *log;
  struct slice name;
  struct wal_file current;
  enum wal_state state;
  uint64_t last;           /* number of the last change since opening, from 1 */
  uint64_t durable;        /* number of the last durable change */
  struct error failure;    /* why all syncs fail from now on, or empty */
  struct error refusal;    /* why the last write failed, or empty */
  struct error given_up;   /* why the last rewrite failed, or empty */
  struct error unreadable; /* the reason for the last LOG_UNREADABLE */
  bool holds_writes;       /* see wal_hold */

  /* private to core/store */
  struct rewrite rewrite;
  struct reader reader; /* of values */
  int side;             /* of the places: the one for the current file */
  struct file_sync request;
  int is_syncing;
  uint64_t synced_bytes;
  uint64_t target, target_bytes; /* `durable` and `synced_bytes` after the sync under way */
  void (*changed)(void *ctx);
  void *ctx;
};

/* Makes `w` the store of an empty log. It has no file yet. The name must stay valid. The log's
 * index, and the text of one read, may each take `max_bytes`. It calls `changed` whenever a sync or
 * a rewrite ends. */
void wal_init(struct wal *w, struct log *log, struct slice name, size_t max_bytes,
              void (*changed)(void *ctx), void *ctx);

/* Tries to cut the unsynced changes off the file, which needs no room. Only wal_close may follow. */
void wal_abandon(struct wal *w);

/* Closes the files. */
void wal_close(struct wal *w);

/* Keeps later changes in memory. A rewrite can then drop what they make obsolete, and needs no room
 * for them in the old file. Call wal_release before any sync. */
void wal_hold(struct wal *w);

/* Writes the changes that are still in memory, and each later one at once. */
void wal_release(struct wal *w);

/* The memory in use, without the index. Held changes do not count, since they must not fail. */
size_t wal_bytes(const struct wal *w);

/* The length that the file would have after a compaction. O(1). */
uint64_t wal_live_bytes(const struct wal *w);

/* The part of that length that the entries of one key take. O(1). */
uint64_t wal_key_bytes(const struct wal *w, struct slice key);

/* Fails, as all later syncs do, if another program has deleted or replaced the file. Returns 1
 * with `e` filled if syncs work, but a rewrite would put the log in another folder. */
[[nodiscard]] int wal_verify(struct wal *w, struct error *e);

/* Starts to sync all changes so far. It may have to wait for another sync, so call it again after
 * `changed` until `durable` is high enough. */
[[nodiscard]] int wal_sync(struct wal *w, struct error *e);

/* Syncs all changes so far, and blocks until that is done. Only wal_close may follow. */
[[nodiscard]] int wal_sync_now(struct wal *w, struct error *e);

/* --- opening. These block. */

/* Takes a file over, in any case, and builds the log's index as far as wal_read gets. */
[[nodiscard]] int wal_load(struct wal *w, struct file *file, struct wal_found *found,
                           struct error *e);

/* Makes the loaded records durable: they may only be in the page cache. */
[[nodiscard]] int wal_flush(struct wal *w, struct error *e);

/* Cuts off the torn tail of a loaded file of today's format, so that it can be appended to. */
[[nodiscard]] int wal_cut_tail(struct wal *w, struct error *e);

/* For a `current` from wal_file_create: adds a change from elsewhere; and gives the file the log's
 * name, durably. */
[[nodiscard]] int wal_import(void *wal, const struct log_record *r, struct error *e);
[[nodiscard]] int wal_publish(struct wal *w, struct error *e);

#endif
