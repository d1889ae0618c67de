#include "sim/disk/damage.h"

#include "sim/disk/changes.h"

enum { PAGE = VOLUME_PAGE };

/* Returns the length of a file without the preallocated zeros at its end. */
static int64_t used_length(struct volume *v, struct volume_file *f)
{
  char page[PAGE];
  const int64_t size = v->host->size(f);
  if (v->host->never_preallocates)
    return size;
  (void)volume_blocks(v, f);
  for (int64_t block = changes_pages(size); (block = blocks_last_below(&f->written, block)) >= 0;) {
    int64_t count = size - block * PAGE < PAGE ? size - block * PAGE : PAGE;
    v->host->read(f, block * PAGE, page, (size_t)count);
    for (; count > 0; count--)
      if (page[count - 1] != 0)
        return block * PAGE + count;
  }
  return 0;
}

static bool is_candidate(struct volume *v, struct volume_file *f, const char *pattern,
                         bool needs_sync)
{
  if (!(f->was_synced || (f->has_reached_disk && !needs_sync)))
    return false;
  const char *path = v->host->path(f);
  return path != nullptr && disk_matches(pattern, path) && used_length(v, f) > 0;
}

static struct volume_file *choose_among(struct volume *v, unsigned number, const char *pattern,
                                        bool needs_sync)
{
  unsigned count = 0;
  struct volume_file *f = nullptr;
  while ((f = v->host->next(v, f)) != nullptr)
    count += (unsigned)is_candidate(v, f, pattern, needs_sync);
  if (count == 0)
    return nullptr;
  number %= count;
  do
    f = v->host->next(v, f);
  while (!is_candidate(v, f, pattern, needs_sync) || number-- > 0);
  return f;
}

/* Chooses the file to damage. A program syncs the files that matter most, so three draws in four
 * prefer a file that was synced. */
static struct volume_file *choose(struct volume *v, uint16_t number, const char *pattern)
{
  struct volume_file *f =
    number < UINT16_MAX / 4 * 3 ? choose_among(v, number, pattern, true) : nullptr;
  return f != nullptr ? f : choose_among(v, number, pattern, false);
}

static bool is_still_damaged(struct volume *v, const struct volume_repair *r)
{
  char byte;
  if (r->file == nullptr || v->host->path(r->file) == nullptr)
    return false;
  const int64_t size = v->host->size(r->file);
  if (r->mask == 0 || size <= r->at)
    return r->mask == 0 && size == r->at;
  v->host->read(r->file, r->at, &byte, 1);
  return (uint8_t)(byte ^ r->old.data[0]) == r->mask;
}

static struct volume_file *repair(struct volume *v)
{
  struct volume_repair *r = &v->repair;
  struct volume_file *f = is_still_damaged(v, r) ? r->file : nullptr;
  r->file = nullptr;
  if (f == nullptr)
    return nullptr;
  changes_drop_all(f);
  if (r->mask == 0)
    v->host->resize(f, r->size);
  v->host->write(f, r->at, r->old.data, r->old.length);
  (void)changes_set_blocks(v, f, r->at / PAGE, changes_pages(r->at + (int64_t)r->old.length),
                           BLOCK_WRITTEN);
  return f;
}

static struct volume_file *spoil(struct volume *v, struct disk_damage damage, const char *pattern)
{
  struct volume_repair *r = &v->repair;
  for (struct volume_file *each = nullptr;
       v->host->find_writes != nullptr && (each = v->host->next(v, each)) != nullptr;)
    v->host->find_writes(each);
  struct volume_file *f = choose(v, damage.file, pattern);
  if (f == nullptr)
    return nullptr;
  volume_sync_all(v);
  (void)repair(v);
  volume_evict(v, f, 0, INT64_MAX);
  changes_drop_all(f);
  const int64_t used = used_length(v, f);
  if (used == 0)
    return nullptr;
  r->at = damage.place % used;
  if (r->at == 0 && used > 1 && damage.kind != DISK_FLIP_BIT && v->host->is_never_emptied)
    r->at = 1;
  r->size = v->host->size(f);
  r->mask = damage.kind == DISK_FLIP_BIT ? damage.mask : 0;
  const size_t count = r->mask != 0 ? 1 : (size_t)(used - r->at);
  r->old.length = 0;
  if (bytes_reserve(&r->old, count) != 0)
    return nullptr;
  r->old.length = count;
  r->file = f;
  v->host->read(f, r->at, r->old.data, count);
  if (r->mask != 0) {
    v->host->write(f, r->at, &(char){(char)(r->old.data[0] ^ r->mask)}, 1);
  } else {
    v->host->resize(f, r->at);
    (void)changes_set_blocks(v, f, changes_pages(r->at), INT64_MAX, BLOCK_HOLE);
  }
  return f;
}

const char *damage_apply(struct volume *v, struct disk_damage damage, const char *pattern)
{
  struct volume_file *f = damage.kind == DISK_REPAIR ? repair(v) : spoil(v, damage, pattern);
  return f != nullptr ? v->host->path(f) : nullptr;
}
