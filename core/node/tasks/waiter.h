/* waiter.h - something that waits for a time in a node: a task, a timer or the output gate. */
#ifndef HEARSAY_NODE_TASKS_WAITER_H
#define HEARSAY_NODE_TASKS_WAITER_H

#include "base/heap.h"

/* The first member of its owner. The node calls `wake` at the deadline. */
struct waiter {
  struct heap_item item;
  void (*wake)(struct waiter *self);
};

#endif
