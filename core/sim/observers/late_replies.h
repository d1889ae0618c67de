/* late_replies.h - finds the lines of scripts whose calls time out before their replies arrive.
 *
 * A time-out alone proves nothing, since the request or its reply may be lost. So this remembers
 * the calls that have timed out, and counts a call only when its reply arrives after all. */
#ifndef HEARSAY_SIM_OBSERVERS_LATE_REPLIES_H
#define HEARSAY_SIM_OBSERVERS_LATE_REPLIES_H

#include "base/bytes.h"
#include "base/error.h"

#include <stdint.h>

enum { LATE_REPLIES_LINES = 16 };

/* The late replies to the calls of one line. The times are set only if `count` is not 0. */
struct late_line {
  struct error file;
  int line;
  uint64_t count;
  int64_t min_timeout_us, max_timeout_us;
  int64_t min_reply_us, max_reply_us; /* how long the replies took */
};

struct expired_call;

/* The lines of a run that have had late replies. A zeroed struct is empty. Only the first
 * LATE_REPLIES_LINES such lines are recorded. */
struct late_replies {
  struct late_line lines[LATE_REPLIES_LINES];
  size_t count;
  int64_t min_met_us; /* the shortest time-out of any call whose reply came in time; 0: none */

  /* private */
  struct expired_call *expired; /* a cache of fixed size, so a call may push out an older call */
};

/* A call of node.rpc that has timed out. */
struct timed_out_call {
  struct slice node;
  int64_t msg_id;
  const char *file; /* the script's file and line */
  int line;
  int64_t timeout_us;
  int64_t sent_us; /* by the node's clock */
};

void late_replies_free(struct late_replies *l);

/* Remembers a call, in case its reply still arrives. Out of memory only costs the evidence. */
void late_replies_note_time_out(struct late_replies *l, const struct timed_out_call *call);

/* Notes that a call with this time-out got its reply in time. */
void late_replies_note_in_time(struct late_replies *l, int64_t timeout_us);

/* Counts a reply for which no task waits, if it answers a call that has timed out. A reply that is
 * itself a time-out error does not count, since waiting for it would not have helped. `node_us` is
 * the time by the node's clock. */
void late_replies_note_stray(struct late_replies *l, struct slice node, int64_t in_reply_to,
                             struct slice reply, int64_t node_us);

#endif
