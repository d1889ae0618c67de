/* limits.h - the resource limits of a node. Each is an option of ./node. */
#ifndef HEARSAY_SCRIPT_LIMITS_H
#define HEARSAY_SCRIPT_LIMITS_H

#include "base/error.h"

#include <stdint.h>

struct limits {
  uint64_t line_bytes;   /* of an incoming message; an encoded value may be twice as long */
  uint64_t rpcs;         /* requests that wait for a reply */
  uint64_t timers;       /* that are pending */
  uint64_t tasks;        /* coroutines of handlers, timers and node.spawn that have not ended */
  uint64_t memory_bytes; /* of Lua values, sets and logs: the soft limit, see node/intake.h */
  uint64_t instructions; /* of one call; see watchdog.h */
  uint64_t stuck_s;      /* processor time of one call */
};

extern const struct limits limits_default;

/* The memory above which an allocation fails. The room above the soft limit lets a set double its
 * buffer, and lets the work that has begun finish. */
static inline uint64_t limits_hard_memory_bytes(const struct limits *limits)
{
  return 2 * limits->memory_bytes;
}

/* Applies an option such as "--max-rpcs". The value may be NULL. Returns 1; 0 if the option is not
 * a limit; or -1 with `e` filled if the value is not a number in its range. */
[[nodiscard]] int limits_take(struct limits *l, const char *option, const char *value,
                              struct error *e);

#endif
