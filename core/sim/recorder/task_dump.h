/* task_dump.h - lists the calls of a node's tasks, with their locals and upvalues. It makes no Lua
 * object. The functions append text, and return 0, or -1 on out of memory. */
#ifndef HEARSAY_SIM_RECORDER_TASK_DUMP_H
#define HEARSAY_SIM_RECORDER_TASK_DUMP_H

#include "node/node_data.h"

/* All tasks that wait. No task may be running. */
int task_dump_waiting(struct node *n, struct bytes *to);

/* The running task, from within its error handler. */
int task_dump_current(struct node *n, struct bytes *to);

#endif
