#include "process/vitals.h"

#include "node/intake.h"
#include "node/node.h"

enum { SECOND_US = 1000000 };

void vitals_init(struct vitals *v, struct node *n, const struct storage *s)
{
  *v = (struct vitals){.node = n, .storage = s, .waiting_since_us = NODE_NEVER};
  if (node_is_live(n))
    node_declare(n, DECLARATION(DECLARE_TAKES_POKES));
}

/* Notes how long a change has waited for the disk. A wait ends during a turn, so the oldest one of
 * the previous turn has lasted until now. */
static void measure_wait(struct vitals *v)
{
  const int64_t waited_us = v->node->now_us - v->waiting_since_us;
  if (v->waiting_since_us != NODE_NEVER && waited_us > v->longest_wait_us)
    v->longest_wait_us = waited_us;
  v->waiting_since_us = all_syncs_since_us(&v->storage->syncs);
}

static void report_sync(struct vitals *v)
{
  const int64_t seconds = v->longest_wait_us / SECOND_US;
  v->longest_wait_us = 0;
  if (seconds != v->sync_seconds)
    node_declare(v->node, DECLARATION(DECLARE_SYNC_AGE, field_number(seconds)));
  v->sync_seconds = seconds;
}

/* Only a full collection tells whether the memory is full. So we ask only once the node has refused
 * data, and from then on until it has room again. */
static void report_memory(struct vitals *v)
{
  struct node *n = v->node;
  const bool is_full =
    (v->is_memory_full || n->intake.refusals != v->refusals) && intake_is_full(n);
  if (is_full != v->is_memory_full)
    node_declare(n, DECLARATION(DECLARE_FULL_MEMORY, field_number(is_full)));
  v->is_memory_full = is_full;
  v->refusals = n->intake.refusals;
}

static void report_tasks(struct vitals *v)
{
  const bool has_all = v->node->busy_count >= v->node->limits.tasks;
  if (has_all != v->has_all_tasks)
    node_declare(v->node, DECLARATION(DECLARE_TOO_MANY_TASKS, field_number(has_all)));
  v->has_all_tasks = has_all;
}

void vitals_report(struct vitals *v)
{
  if (!node_is_live(v->node))
    return;
  measure_wait(v);
  if (v->node->now_us < v->next_look_us)
    return;
  v->next_look_us = v->node->now_us + SECOND_US;
  report_sync(v);
  report_memory(v);
  report_tasks(v);
}
