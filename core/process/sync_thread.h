/* sync_thread.h - runs the syncs of a file in a thread. An fsync may take many milliseconds, and
 * the node keeps working meanwhile. A thread announces the end of each sync through a pipe, which
 * the node's event loop watches. */
#ifndef HEARSAY_PROCESS_SYNC_THREAD_H
#define HEARSAY_PROCESS_SYNC_THREAD_H

#include "base/error.h"

#include <pthread.h>
#include <stdint.h>

struct sync_outcome {
  int error;          /* errno, or 0 */
  bool is_for_folder; /* the file was synced, and the error comes from its folder */
};

/* The syncs of all files of a node. */
struct all_syncs {
  int ready_fd; /* a pipe with the addresses of the threads that have synced; -1 before the first */
  int signal_fd;                 /* its other end */
  struct sync_thread *under_way; /* the list of the threads that sync, the latest first */
};

/* The owner sets the first four fields, and zeroes the others. The thread lasts from the first sync
 * on, since starting one costs as much CPU time as a sync. */
struct sync_thread {
  struct all_syncs *all;
  struct sync_outcome (*sync)(void *ctx);                /* runs in the thread */
  void (*ended)(void *ctx, struct sync_outcome outcome); /* runs in all_syncs_complete */
  void *ctx;

  /* private */
  bool has_started, is_under_way;
  int64_t began_us;
  int64_t ended_us;
  int64_t awaited_us;          /* since when a change may have waited for the sync under way */
  struct sync_thread *earlier; /* the next in the list `under_way` */
  pthread_t thread;
  pthread_mutex_t lock; /* of the fields below */
  pthread_cond_t has_order;
  bool must_sync, must_end;
  struct sync_outcome outcome;
};

/* Begins a sync. None may be under way. Returns 0, or -1 with `e` filled. */
[[nodiscard]] int sync_thread_begin(struct sync_thread *t, struct error *e);

/* Waits for a sync that is under way, and ends the thread. Returns whether there was such a sync.
 * If so, `ended` is still called, and `t` must stay valid until then. */
bool sync_thread_end(struct sync_thread *t);

/* Closes a descriptor in a thread of its own, or else at once. */
void sync_thread_close(int fd);

void all_syncs_init(struct all_syncs *all);

/* All threads must have ended. */
void all_syncs_free(struct all_syncs *all);

/* Calls `ended` for finished syncs. Never waits. */
void all_syncs_complete(struct all_syncs *all);

/* Returns since when a change may have waited for an unfinished sync, on the monotonic clock, or
 * INT64_MAX. A change that comes during a sync waits for that one, and then for its own. */
int64_t all_syncs_since_us(const struct all_syncs *all);

#endif
