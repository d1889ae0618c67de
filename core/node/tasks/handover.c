#include "node/tasks/handover.h"

#include "node/tasks/task.h"

enum { MIN_SHARE_US = 4000 };

/* Returns whether this turn's share of time for queued tasks is used up. The share begins at the
 * first call in a turn, so at least one task runs. */
static bool is_share_used(struct node *n)
{
  const int64_t turn_us = node_turn_us(n);
  if (n->share_end_us == 0)
    n->share_end_us = turn_us + (turn_us > MIN_SHARE_US ? turn_us : MIN_SHARE_US);
  return turn_us >= n->share_end_us;
}

/* Wakes the first task of a queue. If that task handles a request, it adds `count` to the node's
 * `ready_requests` until it runs. */
static struct task *release(struct heap *queue, uint32_t count)
{
  struct task *t = task_wake_first(queue);
  t->stands_for = t->request_left_us > 0 ? count : 0;
  t->node->ready_requests += t->stands_for;
  return t;
}

static void run_alone(struct waiter *self)
{
  struct task *t = (struct task *)self;
  t->node->ready_requests -= t->stands_for;
  t->stands_for = 0;
  task_resume(t, 0);
}

/* Runs a task, and then each task to which the lock is handed over, until the share is used up. The
 * number of tasks is limited too, since tasks may queue again and again while no time passes. */
static void run_with_successors(struct waiter *self)
{
  struct task *t = (struct task *)self;
  struct node *n = t->node;
  for (size_t left = n->busy_count;; left--) {
    n->successor = nullptr;
    run_alone(&t->waiter);
    t = n->successor;
    if (t == nullptr || left == 0)
      return;
    if (is_share_used(n)) {
      n->has_cut_queue = 1;
      return;
    }
    heap_remove(&n->waiting, &t->waiter.item);
  }
}

static void postpone(struct task *t, void (*run)(struct waiter *self))
{
  t->waiter.wake = run;
  task_wait_in(t, &t->node->postponed);
}

static void run_or_postpone(struct task *t, void (*run)(struct waiter *self))
{
  if (t->node->postponed.first != nullptr || is_share_used(t->node))
    postpone(t, run);
  else
    run(&t->waiter);
}

static void wake_alone(struct waiter *self)
{
  run_or_postpone((struct task *)self, run_alone);
}

static void wake_with_successors(struct waiter *self)
{
  run_or_postpone((struct task *)self, run_with_successors);
}

void handover_to_next(struct heap *queue, uint32_t waiting)
{
  if (queue->first == nullptr)
    return;
  struct task *t = release(queue, waiting);
  t->waiter.wake = wake_with_successors;
  t->node->successor = t;
}

void handover_to_all(struct heap *queue)
{
  while (queue->first != nullptr)
    release(queue, 1)->waiter.wake = wake_alone;
}

int handover_wait_for_postponed(struct task *t)
{
  if (t->node->postponed.first == nullptr)
    return 0;
  postpone(t, run_alone);
  return 1;
}

void handover_end_turn(struct node *n)
{
  while (n->postponed.first != nullptr && !is_share_used(n)) {
    struct waiter *w = (struct waiter *)heap_pop(&n->postponed);
    w->wake(w);
  }
  n->is_behind = n->has_cut_queue || n->postponed.first != nullptr;
  n->has_cut_queue = 0;
  n->share_end_us = 0;
}
