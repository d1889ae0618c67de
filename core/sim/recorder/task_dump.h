/* task_dump.h - prints the call stacks of a node's tasks, with their locals and upvalues. It
 * creates no Lua objects. The functions append text, and return 0, or -1 on out of memory. */
#ifndef HEARSAY_SIM_RECORDER_TASK_DUMP_H
#define HEARSAY_SIM_RECORDER_TASK_DUMP_H

#include "node/node_data.h"

/* Prints all waiting tasks. No task may be running. */
int task_dump_waiting(struct node *n, struct bytes *to);

/* Prints the running task. Call it from that task's error handler, while its stack still exists. */
int task_dump_current(struct node *n, struct bytes *to);

#endif
