/* observer.h - tells an outsider what the tasks of a node do. The simulator records steps with it.
 * An observer runs no Lua code, and leaves all stacks as they were. */
#ifndef HEARSAY_NODE_OBSERVER_H
#define HEARSAY_NODE_OBSERVER_H

#include "node/node_data.h"

/* Each comment names the subject. */
enum node_event {
  NODE_TIMER_FIRES,  /* the timer, whose task runs next */
  NODE_WAIT_EXPIRES, /* the task, which runs next */
  NODE_REPLY_COMES,  /* the task that has asked, which runs next */
  NODE_TASK_RUNS,    /* the task */
  NODE_TASK_STOPS,   /* the task, which waits or has ended */
  NODE_TASK_RAISES   /* the text of the error, from the error handler */
};

struct node_observer {
  void (*note)(struct node_observer *self, enum node_event event, const void *subject);
};

static inline void observer_note(const struct node *n, enum node_event event, const void *subject)
{
  if (n->observer != NULL)
    n->observer->note(n->observer, event, subject);
}

#endif
