/* dead_tasks.h - the lines at which tasks of scripts have died of an error such as a time-out. */
#ifndef HEARSAY_SIM_OBSERVERS_DEAD_TASKS_H
#define HEARSAY_SIM_OBSERVERS_DEAD_TASKS_H

#include "base/error.h"

#include <stddef.h>
#include <stdint.h>

enum { DEAD_TASKS_PLACES = 8 };

/* Describes the first task that died at a source line, and counts all tasks that died there. */
struct dead_task {
  const char *node;
  int64_t time_us;
  struct error place, text;
  uint64_t count;
};

/* A zeroed struct is empty. */
struct dead_tasks {
  struct dead_task at[DEAD_TASKS_PLACES];
  size_t count;
};

/* Records that a task died at the source line `place`. Once DEAD_TASKS_PLACES lines are known, new
 * lines are ignored. `node` must stay valid. */
void dead_tasks_add(struct dead_tasks *d, const char *node, int64_t time_us, const char *place,
                    const char *text);

#endif
