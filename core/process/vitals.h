/* vitals.h - tells the live host the facts about a node that only its event loop can know: whether
 * the loop turns, how long it waits for its disk, and whether a full memory makes it refuse new
 * data. lua/live/vitals.lua keeps them, and lua/live/health.lua judges them.
 *
 * The node asks the host for a *poke*, an empty line, every few seconds. A loop that no longer turns
 * leaves that line unread, which the host sees. The pokes also wake an idle node, so that it looks
 * at the other facts. Without a live host, these functions do nothing. */
#ifndef HEARSAY_PROCESS_VITALS_H
#define HEARSAY_PROCESS_VITALS_H

#include "node/node_data.h"
#include "process/storage_posix.h"

/* All fields are private. */
struct vitals {
  struct node *node;
  const struct storage *storage;
  int64_t next_look_us;
  int64_t waiting_since_us; /* the start of the oldest wait for the disk, or NODE_NEVER */
  int64_t longest_wait_us;  /* since the last look */
  int64_t sync_seconds;     /* as last reported */
  bool is_memory_full;      /* as last reported */
  bool has_all_tasks;       /* as last reported: whether it is at --max-tasks */
  uint64_t refusals;        /* of the node's intake, at the last look */
};

void vitals_init(struct vitals *v, struct node *n, const struct storage *s);

/* Returns whether a line of the input is the host's poke, which the caller must skip. */
static inline bool vitals_is_poke(const struct node *n, struct slice line)
{
  return line.length == 0 && node_is_live(n);
}

/* Reports the facts that have changed, at most once a second. Call it at the end of each turn. */
void vitals_report(struct vitals *v);

#endif
