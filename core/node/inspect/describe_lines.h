/* describe_lines.h - what the parts of a description share: its text, and groups of equal lines. */
#ifndef HEARSAY_NODE_INSPECT_DESCRIBE_LINES_H
#define HEARSAY_NODE_INSPECT_DESCRIBE_LINES_H

#include "node/node_data.h"

struct description {
  struct node *node;
  int64_t now_us;
  struct bytes *to;
  int result; /* -1 after out of memory */
};

__attribute__((format(printf, 2, 3))) void say(struct description *d, const char *format, ...);

/* Says 1,200 and a noun, with an "s" unless the count is 1. The noun may be NULL. */
void say_count(struct description *d, uint64_t count, const char *noun);

/* Says 12 bytes, 1.2 kB or 1,200.0 MB. */
void say_bytes(struct description *d, uint64_t bytes);

/* Says 1.200 s. A negative time counts as 0. */
void say_seconds(struct description *d, int64_t us);

void say_quoted(struct description *d, struct slice text);

/* Cuts the last line, which must be ASCII, to the width of a terminal, and ends it. */
void say_end_of_line(struct description *d);

struct group {
  struct group *next;
  uint64_t count;
  int64_t time_us;     /* the earliest of its members */
  const void *example; /* that member */
  size_t length;
  char text[];
};

/* All zeroes is empty. */
struct groups {
  struct group *first;
  struct map by_hash;
  uint64_t members;
};

/* Counts a member of the group that has the text from byte `start` of the description on, and
 * takes that text back. */
void groups_add(struct groups *g, struct description *d, size_t start, int64_t time_us,
                const void *member);

/* Calls `say_group` for the `max` earliest groups, says how many members the others have, and frees
 * all. */
void groups_say(struct groups *g, struct description *d, int max,
                void (*say_group)(struct description *d, const struct group *group));

/* The parts, in describe_waits.c. */
void describe_running(struct description *d, lua_State *running);
void describe_waits(struct description *d);

#endif
