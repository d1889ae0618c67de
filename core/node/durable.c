#include "node/durable.h"

#include "store/rewrite.h"

/* Returns 0 if the file can be appended to, or -1 with `e` filled. A conversion that fails has
 * blocked the node in vain, so the next one waits ten times as long as it took. */
static int remove_obstacle(struct durable *d, struct error *e)
{
  const struct platform *p = &d->node->platform;
  const char *obstacle = d->wal.current.obstacle.text;
  if (obstacle[0] == '\0')
    return 0;
  const int64_t began_us = p->vtable->monotonic_us(p->ctx);
  if (d->wal.failure.text[0] == '\0' &&
      (d->wal.current.version == WAL_VERSION || began_us >= d->resume_us)) {
    recovery_resume(d->node, &d->wal, &d->found);
    const int64_t now_us = p->vtable->monotonic_us(p->ctx);
    d->resume_us = now_us + 10 * (now_us - began_us);
  }
  return obstacle[0] == '\0' ? 0 : error_set(e, "%s", obstacle);
}

int durable_sync(struct durable *d, struct error *e)
{
  return remove_obstacle(d, e) == 0 ? wal_sync(&d->wal, e) : -1;
}

int durable_rewrite(struct durable *d)
{
  if (remove_obstacle(d, &d->wal.given_up) != 0)
    return -1;
  struct file *f = recovery_file(d->node, bytes_slice(&d->name), "+new", &d->wal.given_up);
  return f == NULL ? -1 : rewrite_begin(&d->wal, f);
}

static void report_compaction(struct durable *d)
{
  if (!d->compacts_itself || d->wal.state != WAL_IDLE)
    return;
  d->compacts_itself = 0;
  if (d->wal.given_up.text[0] != '\0')
    node_logf(d->node, "cannot compact: %s", d->wal.given_up.text);
}

/* Reports a write that has failed, and starts a compaction when one is due. */
static void after_change(void *ctx)
{
  enum { WORTH_RECORDS = 1000 };
  struct durable *d = ctx;
  struct wal *w = &d->wal;
  if (w->refusal.text[0] != '\0' && !d->was_refused)
    node_logf(d->node, "%s; what follows waits in memory", w->refusal.text);
  d->was_refused = w->refusal.text[0] != '\0';
  uint64_t needed = log_total(d->log) + 2 * log_key_count(d->log);
  int is_due = w->current.records > 2 * needed + WORTH_RECORDS &&
               (w->given_up.text[0] == '\0' || w->current.records % WORTH_RECORDS == 0);
  if (is_due && w->state == WAL_IDLE && w->failure.text[0] == '\0') {
    d->compacts_itself = 1;
    (void)durable_rewrite(d);
    report_compaction(d);
  }
}

static void wake(void *ctx)
{
  struct durable *d = ctx;
  report_compaction(d);
  task_wake_all(&d->waiting);
}

int durable_open(struct durable *d, struct node *n, struct log *log, struct slice name,
                 struct error *e)
{
  *d = (struct durable){.node = n, .log = log};
  if (bytes_append_slice(&d->name, name) != 0)
    return error_set(e, "out of memory");
  wal_init(&d->wal, log, bytes_slice(&d->name), (size_t)n->limits.memory_bytes, wake, d);
  if (recovery_open(n, &d->wal, &d->found, e) != 0)
    return -1;
  log_watch(log, after_change, d);
  return 0;
}

void durable_close(struct durable *d)
{
  wal_close(&d->wal);
  error_set(&d->wal.failure, "%.*s is closed", (int)d->name.length, d->name.data);
  task_wake_all(&d->waiting);
  bytes_free(&d->name);
}
