/* input.h - queues the input of a host's program, so that its peers can overtake its clients.
 *
 * A program reads its input in order. If a burst of requests went straight into that input, the
 * heartbeats and acks of its peers would wait behind the whole burst. Raft would then time out the
 * requests that it has already accepted, and elect a new leader.
 *
 * So once the program lags, its clients' requests wait in a second queue. They join the input in
 * batches, each when the previous one has been written. A batch is at least as large as the input
 * ahead of it, so a flood from the peers cannot starve the clients. */
#ifndef HEARSAY_LIVE_INPUT_H
#define HEARSAY_LIVE_INPUT_H

#include "sim/members/process.h"

/* All zeroes is a valid empty queue. */
struct input {
  struct bytes deferred; /* the lines that have not joined the process's input yet */
  size_t first;          /* the offset of the oldest of them */
  uint64_t batch_end;    /* the value of the process's `taken` once the last batch is written */
};

enum input_order {
  INPUT_AT_ONCE,   /* the line overtakes the deferred lines */
  INPUT_DEFERRABLE /* the line overtakes no other line */
};

/* Queues JSON as one line. Returns 0; or -1 on out of memory, and then adds nothing. */
[[nodiscard]] int input_add(struct input *in, struct process *p, struct slice text,
                            enum input_order order);

/* Writes as much as the process takes. */
void input_flush(struct input *in, struct process *p);

/* The bytes of the deferred lines. */
static inline size_t input_deferred_bytes(const struct input *in)
{
  return in->deferred.length - in->first;
}

void input_free(struct input *in);

#endif
