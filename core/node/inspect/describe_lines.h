/* describe_lines.h - helpers for the sections of a node's description: they append text, and group
 * equal lines. */
#ifndef HEARSAY_NODE_INSPECT_DESCRIBE_LINES_H
#define HEARSAY_NODE_INSPECT_DESCRIBE_LINES_H

#include "node/node_data.h"

struct description {
  struct node *node;
  int64_t now_us;
  struct bytes *to;
  int result; /* -1 after out of memory */
};

[[gnu::format(printf, 2, 3)]] void say(struct description *d, const char *format, ...);

/* Appends a count such as 1,200, and a noun with an "s" unless the count is 1. The noun may be
 * NULL. */
void say_count(struct description *d, uint64_t count, const char *noun);

/* Appends a size such as 12 bytes, 1.2 kB or 1,200.0 MB. */
void say_bytes(struct description *d, uint64_t bytes);

/* Appends a duration such as 1.200 s. A negative duration counts as 0. */
void say_seconds(struct description *d, int64_t us);

void say_quoted(struct description *d, struct slice text);

/* Truncates the last line to 80 characters, and appends a newline. */
void say_end_of_line(struct description *d);

struct group {
  struct group *next;
  uint64_t count;
  int64_t time_us;     /* the earliest time among its members */
  const void *example; /* the member with that time */
  size_t length;
  char text[];
};

/* A zero-initialised struct has no groups. */
struct groups {
  struct group *first;
  struct map by_hash;
  uint64_t members;
};

/* Adds a member to a group. The caller has appended the group's text to the description, from byte
 * `start` on. This function removes that text again, and uses it as the group's key. */
void groups_add(struct groups *g, struct description *d, size_t start, int64_t time_us,
                const void *member);

/* Calls `say_group` for the `max` earliest groups, appends how many members the other groups have,
 * and frees all groups. */
void groups_say(struct groups *g, struct description *d, int max,
                void (*say_group)(struct description *d, const struct group *group));

/* Appends the section about the code that is running in the Lua state `running`. */
void describe_running(struct description *d, lua_State *running);

/* Appends the sections about waiting tasks, unanswered requests and timers. */
void describe_waits(struct description *d);

#endif
