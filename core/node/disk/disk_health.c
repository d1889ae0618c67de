#include "node/disk/disk_health.h"

#include <stddef.h>

enum { RETRY_US = 1000000 };

#define CLOSED_LOG SLICE("a closed log")
#define REMEDY "If its disk is full, make room. Otherwise check that disk, and restart the node"

/* Reports that a part is healthy if `why` is empty. */
static void report(const struct node *n, struct slice part, const char *why)
{
  struct error text;
  struct field_value problem = {};
  if (why[0] != '\0') {
    error_set(&text, "its writes fail: %s. " REMEDY, why);
    error_flatten(&text);
    problem = field_text(slice_of(text.text));
  }
  node_declare(n, DECLARATION(DECLARE_PROBLEM, field_text(part), problem));
}

static void report_log(const struct durable *d)
{
  struct error part;
  error_set(&part, "the log %.*s", (int)d->name.length, d->name.data);
  report(d->node, slice_of(part.text), d->health.why.text);
}

static bool is_failing(const struct durable *d)
{
  return d->health.why.text[0] != '\0';
}

static void end_failure(struct durable *d)
{
  heap_remove(&d->node->waiting, &d->health.retry.item);
  d->health.why.text[0] = '\0';
  report_log(d);
}

static void forget_closed_log(struct node *n)
{
  if (n->has_closed_failing_log)
    report(n, CLOSED_LOG, "");
  n->has_closed_failing_log = 0;
}

static void retry(struct waiter *self)
{
  struct durable *d = (struct durable *)((char *)self - offsetof(struct durable, health));
  struct error ignored;
  if (d->wal.failure.text[0] != '\0' || d->node->input_is_closed)
    return; /* this file never works again, or the node is ending */
  heap_insert(&d->node->waiting, &self->item, d->node->now_us + RETRY_US);
  if (d->sync(d, &ignored) == 0)
    disk_health_synced(d); /* there may have been nothing left to sync */
}

void disk_health_opened(struct durable *d)
{
  if (!node_is_live(d->node))
    return;
  node_declare(d->node, DECLARATION(DECLARE_OPEN_LOG));
  forget_closed_log(d->node);
  if (d->wal.current.obstacle.text[0] != '\0')
    disk_health_failed(d, d->wal.current.obstacle.text);
}

void disk_health_failed(struct durable *d, const char *why)
{
  struct disk_health *h = &d->health;
  if (!node_is_live(d->node))
    return;
  h->needed = d->wal.last;
  if (is_failing(d))
    return;
  error_set(&h->why, "%s", why);
  report_log(d);
  h->retry.wake = retry;
  heap_insert(&d->node->waiting, &h->retry.item, d->node->now_us + RETRY_US);
}

void disk_health_synced(struct durable *d)
{
  const struct wal *w = &d->wal;
  if (w->failure.text[0] != '\0') {
    disk_health_failed(d, w->failure.text);
  } else if (w->durable >= d->health.needed && w->current.obstacle.text[0] == '\0') {
    if (is_failing(d)) {
      end_failure(d);
      node_logf(d->node, "writes to %.*s work again", (int)d->name.length, d->name.data);
    }
    forget_closed_log(d->node);
  }
}

void disk_health_closing(struct durable *d)
{
  if (!is_failing(d))
    return;
  report(d->node, CLOSED_LOG, d->health.why.text);
  d->node->has_closed_failing_log = 1;
  end_failure(d);
}
