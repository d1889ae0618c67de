/* stale_replies.h - keeps a node that Maelstrom has killed or paused from answering a client that
 * may have left. Maelstrom removes a client after 5 s without a reply, and never again reads the
 * output of a node that writes to such a client.
 *
 * A request carries no time, so we record the earliest time at which it can have been sent:
 *
 * - Maelstrom numbers all messages in the envelope's `id`. A request with a lower number than init
 *   was sent to the previous process, and so after that process had last written to its files.
 * - The loop turns at least once a tick, so a long gap between two turns is a pause. The requests
 *   that come right after that gap may have been sent at its start.
 *
 * We drop a reply if its client may have left, and a restart or a pause has delayed it. That client
 * times out, which says nothing about the request's effect, and so is always correct. A pause in the
 * middle of a turn shows only in the next turn, so the replies of that one turn can still be late.
 *
 * These functions do nothing unless the first line has an `id` and no simulator runs the node. */
#ifndef HEARSAY_PROCESS_STALE_REPLIES_H
#define HEARSAY_PROCESS_STALE_REPLIES_H

#include "process/storage_posix.h"

/* All fields are private. All zeroes is a valid value that drops nothing. */
struct stale_replies {
  enum { STALE_REPLIES_OFF, STALE_REPLIES_BEFORE_INIT, STALE_REPLIES_ON } state;
  struct storage *storage;
  int64_t init_id;
  int64_t last_write_us; /* when the previous process last wrote; long ago if it left no file */
  int64_t turn_us;       /* when the latest turn began */
  int64_t resumed_us;    /* when the latest restart or pause ended */
  int64_t paused_us;     /* when that pause began, until its input has been read; otherwise 0 */
  struct bytes sent_us;  /* an int64_t for each client's number: its latest request's time, or 0 */
};

/* Begins to look for Maelstrom's init. */
void stale_replies_start(struct stale_replies *l, struct storage *s);

void stale_replies_free(struct stale_replies *l);

/* The time by which the next turn must begin, or INT64_MAX. */
int64_t stale_replies_deadline_us(const struct stale_replies *l);

/* Call this before the turn sends anything. `has_lines` is whether the previous turn has left lines
 * of the input unhandled. */
void stale_replies_begin_turn(struct stale_replies *l, int64_t now_us, bool has_lines);

/* Notes a line of the input, before the node handles it. */
void stale_replies_note(struct stale_replies *l, struct slice line);

/* Whether a line to this receiver must be dropped now. */
bool stale_replies_must_drop(const struct stale_replies *l, struct slice dest);

#endif
