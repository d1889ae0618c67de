#include "store/compaction.h"

enum {
  SLACK_RECORDS = 1000,
  BLOCK_BYTES = 4096,       /* a disk gives out room in such units */
  MEASURE_BYTES = 32 << 10, /* of appends between two looks at the disk's room, at most */
  SHARERS = 1024            /* other logs may fill the disk so many times as fast as this one */
};

static uint64_t room_of(const struct wal *w)
{
  struct file *file = w->current.file;
  return file->vtable->room != NULL ? file->vtable->room(file) : UINT64_MAX;
}

static uint64_t garbage_of(const struct wal *w, uint64_t live)
{
  const uint64_t end = wal_file_end(&w->current);
  return end > live ? end - live : 0;
}

/* Even on a full disk, a compaction must not copy much to gain little. */
static int is_worthwhile(uint64_t garbage, uint64_t live)
{
  return garbage > live / 8 + BLOCK_BYTES;
}

/* The slack shrinks with the disk's room, since other logs need that room too. */
static int is_mostly_garbage(const struct wal *w, uint64_t garbage, uint64_t live, uint64_t room)
{
  return garbage > live && (garbage > COMPACTION_SLACK_BYTES || garbage > room / 4 ||
                            w->current.records > 2 * log_live(w->log).records + SLACK_RECORDS);
}

/* A disk may report no room and still take writes: ext4 has a reserve for root. If the file grows on
 * such a disk, its room counts as unknown. */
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

/* The room for a copy, including what the copy under way has taken. */
static uint64_t room_for_copy(struct compaction *c, const struct wal *w, uint64_t live)
{
  const uint64_t end = wal_file_end(&w->current);
  const uint64_t grown = end - c->measured_end;
  if (c->measured_end == 0 || w->state == WAL_RENAMES || grown >= MEASURE_BYTES ||
      c->room_bytes < live + BLOCK_BYTES + SHARERS * grown || w->current.bytes < end) {
    const uint64_t room = measure_room(c, w);
    c->room_bytes = room == UINT64_MAX ? room : room + w->rewrite.next.bytes;
    c->measured_end = end;
  }
  return c->room_bytes;
}

enum compaction_need compaction_need(struct compaction *c, const struct wal *w)
{
  const uint64_t end = wal_file_end(&w->current);
  if (c->seen_end > 0 && end > c->seen_end + c->largest_bytes)
    c->largest_bytes = end - c->seen_end;
  c->seen_end = end;
  const uint64_t live = wal_live_bytes(w), garbage = garbage_of(w, live);
  if (live > c->peak_bytes)
    c->peak_bytes = live;
  if (!is_worthwhile(garbage, live) || w->failure.text[0] != '\0')
    return COMPACTION_NOT_DUE;
  const uint64_t room = room_for_copy(c, w, live);
  const uint64_t margin = 2 * (c->largest_bytes + MEASURE_BYTES);
  if (room < live + BLOCK_BYTES) {
    c->retry_end = 0; /* try as soon as there is room */
    return w->state == WAL_IDLE ? COMPACTION_NO_ROOM : COMPACTION_NOT_DUE;
  }
  if (end < c->retry_end && w->current.records < c->retry_records)
    return COMPACTION_NOT_DUE;
  if (room < live + live / 16 + margin)
    return COMPACTION_URGENT;
  if (w->state != WAL_IDLE) {
    const int is_outrun = end - w->rewrite.first_end > c->peak_bytes + COMPACTION_SLACK_BYTES;
    return is_outrun ? COMPACTION_URGENT : COMPACTION_NOT_DUE;
  }
  if (is_mostly_garbage(w, garbage, live, room) || room < live + live / 3 + 4 * margin)
    return COMPACTION_DUE;
  return COMPACTION_NOT_DUE;
}

/* The next try must come while its copy still fits. */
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

uint64_t compaction_missing_bytes(const struct wal *w, uint64_t other_bytes, int has_failed)
{
  const uint64_t live = wal_live_bytes(w), room = room_of(w);
  uint64_t needed = wal_file_end(&w->current) - w->current.bytes + other_bytes + BLOCK_BYTES;
  if (has_failed || w->current.version != WAL_VERSION || is_worthwhile(garbage_of(w, live), live))
    needed += live + BLOCK_BYTES;
  return room < needed ? (needed - room + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES : 0;
}
