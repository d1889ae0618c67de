/* observer.h - reports what the tasks of a node do. The simulator uses it to record a script's
 * steps. An observer must run no Lua code, and must leave all stacks as they were. */
#ifndef HEARSAY_NODE_OBSERVER_H
#define HEARSAY_NODE_OBSERVER_H

#include "node/node_data.h"

/* The comment on each event says what the argument `subject` points to. */
enum node_event {
  NODE_TIMER_FIRES,   /* the timer, whose task runs next */
  NODE_WAIT_EXPIRES,  /* the task, which runs next */
  NODE_REPLY_COMES,   /* the task that sent the request, which runs next */
  NODE_TASK_RUNS,     /* the task */
  NODE_TASK_STOPS,    /* the task, which waits or has ended */
  NODE_MESSAGE_WAITS, /* the ticket, a uint64_t, of a message that the output gate holds */
  NODE_TASK_RAISES    /* the text of the error, from the error handler */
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
