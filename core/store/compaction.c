#include "store/compaction.h"

enum {
  SLACK_RECORDS = 1000,     /* this many obsolete records are always tolerated */
  BLOCK_BYTES = 4096,       /* a disk allocates space in blocks of this size */
  MEASURE_BYTES = 32 << 10, /* the most bytes that are appended between two measurements of room */
  /* We assume that other logs fill the disk up to this many times faster. */
  SHARERS = 1024
};

/* --- deciding ------------------------------------------------------------------------- */

/* Returns whether there is enough garbage to justify copying the live bytes. Even on a full disk, a
 * compaction must not copy much to gain little. */
static bool is_worthwhile(uint64_t garbage, uint64_t live)
{
  return garbage > live / 8 + BLOCK_BYTES;
}

/* Returns whether a compaction is worthwhile and possible. If it is not, the disk's free space does
 * not matter. */
static bool is_candidate(const struct compaction_facts *f)
{
  return is_worthwhile(f->garbage_bytes, f->live_bytes) && !f->is_broken;
}

/* Returns the disk space that a copy of the live records needs. */
static uint64_t copy_bytes(uint64_t live)
{
  return live + BLOCK_BYTES;
}

/* Returns a safety margin: twice what the log can write before the free space is measured again. */
static uint64_t margin_bytes(const struct compaction_facts *f)
{
  return 2 * (f->largest_bytes + MEASURE_BYTES);
}

/* Returns the free space below which a compaction is urgent, because the next few appends could use
 * up the space that the copy needs. */
static uint64_t urgent_room_bytes(const struct compaction_facts *f)
{
  return f->live_bytes + f->live_bytes / 16 + margin_bytes(f);
}

/* Returns the free space below which a compaction must start now, if it is to finish in the
 * background. The file grows by about a third during a compaction: see step() in rewrite.c. */
static uint64_t low_room_bytes(const struct compaction_facts *f)
{
  return f->live_bytes + f->live_bytes / 3 + 4 * margin_bytes(f);
}

/* Returns whether the garbage exceeds both the live bytes and the tolerated slack. The slack
 * shrinks with the disk's free space, since other logs need that space too. */
static bool is_mostly_garbage(const struct compaction_facts *f)
{
  const uint64_t share_of_room = f->room_bytes / 4;
  const uint64_t max_records = 2 * f->live_records + SLACK_RECORDS;
  if (f->garbage_bytes <= f->live_bytes)
    return false;
  return f->garbage_bytes > COMPACTION_SLACK_BYTES || f->garbage_bytes > share_of_room ||
         f->records > max_records;
}

/* Returns whether appends come faster than the running compaction can copy them. */
static bool is_outrun(const struct compaction_facts *f)
{
  return f->appended_bytes > f->peak_bytes + COMPACTION_SLACK_BYTES;
}

enum compaction_need compaction_decide(const struct compaction_facts *f)
{
  if (!is_candidate(f))
    return COMPACTION_NOT_DUE;
  if (f->room_bytes < copy_bytes(f->live_bytes))
    return f->is_under_way ? COMPACTION_NOT_DUE : COMPACTION_NO_ROOM;
  if (f->is_backing_off)
    return COMPACTION_NOT_DUE;
  if (f->room_bytes < urgent_room_bytes(f))
    return COMPACTION_URGENT;
  if (f->is_under_way)
    return is_outrun(f) ? COMPACTION_URGENT : COMPACTION_NOT_DUE;
  if (is_mostly_garbage(f) || f->room_bytes < low_room_bytes(f))
    return COMPACTION_DUE;
  return COMPACTION_NOT_DUE;
}

/* --- observing ------------------------------------------------------------------------ */

static uint64_t room_of(const struct wal *w)
{
  struct file *file = w->current.file;
  return file->vtable->room != nullptr ? file->vtable->room(file) : UINT64_MAX;
}

static uint64_t garbage_of(const struct wal *w, uint64_t live)
{
  const uint64_t end = wal_file_end(&w->current);
  return end > live ? end - live : 0;
}

/* Returns the disk's free space, or UINT64_MAX if it is unknown. A disk may report no free space
 * and still accept writes, as ext4 does with its reserve for root. If the file grows on such a
 * disk, the free space counts as unknown. */
static uint64_t measure_room(struct compaction *c, const struct wal *w)
{
  const uint64_t room = room_of(w);
  if (room > 0)
    c->full_at = 0;
  else if (c->full_at == 0)
    c->full_at = w->current.bytes;
  c->has_reserve = room == 0 && (c->has_reserve || w->current.bytes > c->full_at + MEASURE_BYTES);
  return c->has_reserve ? UINT64_MAX : room;
}

/* Returns whether the free space must be measured again. That costs a system call, so we reuse the
 * last result while that is safe. Before the first measurement, the stored result is 0. */
static bool is_room_stale(const struct compaction *c, const struct wal *w, uint64_t live)
{
  const uint64_t end = wal_file_end(&w->current);
  const uint64_t grown = end - c->measured_end;
  const bool has_refused_write = w->current.bytes < end;
  if (w->state == WAL_RENAMES || has_refused_write)
    return true;
  return grown >= MEASURE_BYTES || c->room_bytes < copy_bytes(live) + SHARERS * grown;
}

static void update_room(struct compaction *c, const struct wal *w, uint64_t live)
{
  if (is_room_stale(c, w, live)) {
    const uint64_t room = measure_room(c, w);
    c->room_bytes = room == UINT64_MAX ? room : room + w->rewrite.next.bytes;
    c->measured_end = wal_file_end(&w->current);
  }
  if (c->room_bytes < copy_bytes(live))
    c->retry_end = 0; /* try as soon as there is room */
}

static void update_maxima(struct compaction *c, uint64_t end, uint64_t live)
{
  if (c->seen_end > 0 && end > c->seen_end + c->largest_bytes)
    c->largest_bytes = end - c->seen_end;
  c->seen_end = end;
  if (live > c->peak_bytes)
    c->peak_bytes = live;
}

struct compaction_facts compaction_observe(struct compaction *c, const struct wal *w)
{
  const uint64_t end = wal_file_end(&w->current), live = wal_live_bytes(w);
  update_maxima(c, end, live);
  struct compaction_facts f = {.live_bytes = live,
                               .garbage_bytes = garbage_of(w, live),
                               .live_records = log_live(w->log).records,
                               .records = w->current.records,
                               .largest_bytes = c->largest_bytes,
                               .peak_bytes = c->peak_bytes,
                               .appended_bytes = end - w->rewrite.first_end,
                               .is_under_way = w->state != WAL_IDLE,
                               .is_broken = w->failure.text[0] != '\0'};
  if (is_candidate(&f))
    update_room(c, w, live);
  f.room_bytes = c->room_bytes;
  f.is_backing_off = end < c->retry_end && f.records < c->retry_records;
  return f;
}

/* --- failures ------------------------------------------------------------------------- */

/* Returns how much the file may grow before a failed compaction is retried. The retry must come
 * while its copy still fits on the disk. */
static uint64_t retry_bytes(const struct wal *w)
{
  const uint64_t live = wal_live_bytes(w), room = room_of(w);
  const uint64_t bytes = room > live ? (room - live) / 4 : 0;
  return bytes < COMPACTION_SLACK_BYTES ? bytes : COMPACTION_SLACK_BYTES;
}

void compaction_ended(struct compaction *c, const struct wal *w)
{
  *c = (struct compaction){.largest_bytes = c->largest_bytes / 2,
                           .peak_bytes = c->peak_bytes / 2,
                           .has_reserve = c->has_reserve && w->given_up.text[0] == '\0'};
  if (w->given_up.text[0] != '\0') {
    c->retry_end = wal_file_end(&w->current) + retry_bytes(w);
    c->retry_records = w->current.records + SLACK_RECORDS;
  }
}

uint64_t compaction_missing_bytes(const struct wal *w, uint64_t other_bytes, bool has_failed)
{
  const uint64_t live = wal_live_bytes(w), room = room_of(w);
  uint64_t needed = wal_file_end(&w->current) - w->current.bytes + other_bytes + BLOCK_BYTES;
  if (has_failed || w->current.version != WAL_VERSION || is_worthwhile(garbage_of(w, live), live))
    needed += copy_bytes(live);
  return room < needed ? (needed - room + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES : 0;
}
