#include "node/disk/durable.h"

#include "node/disk/disk_health.h"
#include "node/disk/gate.h"
#include "store/rewrite.h"

#include <inttypes.h>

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

/* Adds to an error how much room is missing, if any is. Returns -1. */
static int explain(const struct durable *d, const char *why, int is_of_compaction, struct error *e)
{
  const struct wal *w = &d->wal;
  uint64_t missing = 0;
  if (w->failure.text[0] == '\0')
    missing = compaction_missing_bytes(w, d->found.unsaved_bytes, is_of_compaction);
  if (missing == 0)
    return error_set(e, "%s", why);
  return error_set(e, "%s; free %" PRIu64 " more bytes on its disk", why, missing);
}

/* Explains why a write or a sync has failed, and reports that. Returns -1. */
static int fail(struct durable *d, const char *why, struct error *e)
{
  (void)explain(d, why, 0, e);
  disk_health_failed(d, why);
  return -1;
}

static void wake_tasks(struct durable *d)
{
  heap_remove(&d->node->disk_waits, &d->disk_wait);
  gate_after_sync(d);
  task_wake_all(&d->waiting);
}

/* --- compaction ----------------------------------------------------------------------- */

static void end_compaction(struct durable *d)
{
  const struct error why = d->wal.given_up;
  if (why.text[0] != '\0') {
    (void)explain(d, why.text, 1, &d->wal.given_up);
    if (d->compacts_itself)
      node_logf(d->node, "cannot compact: %s", d->wal.given_up.text);
  }
  d->is_compacting = false;
  d->compacts_itself = false;
  compaction_ended(&d->compaction, &d->wal);
}

static int rewrite_with(struct durable *d, int (*rewrite)(struct wal *w, struct file *file))
{
  if (wal_verify(&d->wal, &d->wal.given_up) != 0 || remove_obstacle(d, &d->wal.given_up) != 0)
    return -1;
  struct file *f = recovery_file(d->node, bytes_slice(&d->name), "+new", &d->wal.given_up);
  return f == nullptr ? -1 : rewrite(&d->wal, f);
}

int durable_rewrite(struct durable *d)
{
  d->is_compacting = rewrite_with(d, rewrite_begin) == 0;
  if (d->is_compacting)
    return 0;
  end_compaction(d);
  return -1;
}

void durable_rewrite_now(struct durable *d)
{
  rewrite_cancel(&d->wal);
  d->compacts_itself = 1;
  if (rewrite_with(d, rewrite_now) == 0)
    d->wal.refusal.text[0] = '\0';
  end_compaction(d);
  disk_health_synced(d);
  wake_tasks(d);
}

static void compact_if_due(struct durable *d, int may_block)
{
  struct error e;
  const struct compaction_facts facts = compaction_observe(&d->compaction, &d->wal);
  const enum compaction_need need = compaction_decide(&facts);
  if (need == COMPACTION_URGENT || (need == COMPACTION_DUE && may_block)) {
    durable_rewrite_now(d);
  } else if (need == COMPACTION_DUE) {
    d->compacts_itself = 1;
    (void)durable_rewrite(d);
  } else if (need == COMPACTION_NO_ROOM && !d->lacks_room) {
    (void)explain(d, "there is no room for a copy", 1, &e);
    node_logf(d->node, "cannot compact %.*s: %s", (int)d->name.length, d->name.data, e.text);
  }
  d->lacks_room = need == COMPACTION_NO_ROOM;
}

/* If somebody has deleted the file, this writes it again from the open descriptor, which blocks. A
 * file that has taken its place meanwhile is left alone. Returns whether it has written the log. */
static bool write_again(struct durable *d)
{
  struct wal *w = &d->wal;
  const struct slice name = bytes_slice(&d->name);
  if (w->current.file == nullptr || !w->current.file->is_deleted ||
      recovery_has_file(d->node, name))
    return false;
  rewrite_cancel(w);
  struct file *f = recovery_file(d->node, name, "+new", &w->given_up);
  if (f == nullptr || rewrite_now(w, f) != 0)
    return false;
  w->failure.text[0] = w->refusal.text[0] = '\0';
  node_logf(d->node, "%.*s was deleted while the node had it open, so it is written again",
            (int)name.length, name.data);
  end_compaction(d);
  disk_health_synced(d);
  wake_tasks(d);
  return true;
}

int durable_verify(struct durable *d, struct error *e)
{
  return wal_verify(&d->wal, e) >= 0 || write_again(d) ? 0 : -1;
}

/* --- changes and syncs ------------------------------------------------------------------ */

int durable_sync(struct durable *d, struct error *e)
{
  struct error why;
  if (remove_obstacle(d, &why) != 0)
    return fail(d, why.text, e);
  if (d->lacks_room) /* before the waiting changes take the room that somebody has made */
    compact_if_due(d, 0);
  gate_before_sync(d);
  return wal_sync(&d->wal, &why) == 0 || write_again(d) ? 0 : fail(d, why.text, e);
}

/* Syncs all changes, and blocks the node until that is done. */
static int sync_now(struct durable *d, struct error *e)
{
  struct error why;
  if (remove_obstacle(d, &why) != 0 || (wal_sync_now(&d->wal, &why) != 0 && !write_again(d)))
    return fail(d, why.text, e);
  disk_health_synced(d);
  return 0;
}

/* Starts a compaction when one is due, and reports a write that has failed. */
static void check_writes(struct durable *d)
{
  const struct wal *w = &d->wal;
  struct error e;
  compact_if_due(d, 0);
  if (w->refusal.text[0] != '\0' && !d->was_refused) {
    (void)fail(d, w->refusal.text, &e);
    node_logf(d->node, "%s; what follows waits in memory", e.text);
  }
  d->was_refused = w->refusal.text[0] != '\0';
}

static void after_change(void *ctx)
{
  struct durable *d = ctx;
  if (d->is_gated)
    gate_note_change(d);
  if (!d->wal.holds_writes)
    check_writes(d);
}

void durable_release(struct durable *d)
{
  wal_release(&d->wal);
  check_writes(d);
}

static void wake(void *ctx)
{
  struct durable *d = ctx;
  (void)write_again(d);
  if (d->is_compacting && d->wal.state == WAL_IDLE) {
    end_compaction(d);
    compact_if_due(d, 0); /* entries may have been dropped after they were copied */
  }
  disk_health_synced(d);
  wake_tasks(d);
}

int durable_open(struct durable *d, struct node *n, struct log *log, struct slice name,
                 struct error *e)
{
  *d = (struct durable){.node = n, .log = log, .sync = durable_sync, .sync_now = sync_now};
  if (bytes_append_slice(&d->name, name) != 0)
    return error_set(e, "out of memory");
  wal_init(&d->wal, log, bytes_slice(&d->name), (size_t)limits_hard_memory_bytes(&n->limits), wake,
           d);
  if (recovery_open(n, &d->wal, &d->found, e) != 0) {
    disk_health_failed(d, e->text);
    return -1;
  }
  disk_health_opened(d);
  /* A node that restarts often would never finish a compaction in the background. */
  if (d->wal.current.obstacle.text[0] == '\0')
    compact_if_due(d, 1);
  log_watch(log, after_change, d);
  return 0;
}

void durable_close(struct durable *d)
{
  struct error ignored;
  (void)durable_verify(d, &ignored); /* the last chance for a deleted file */
  disk_health_closing(d);
  wal_close(&d->wal);
  error_set(&d->wal.failure, "%.*s is closed", (int)d->name.length, d->name.data);
  wake_tasks(d);
  bytes_free(&d->name);
}
