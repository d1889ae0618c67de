#include "sim/disk/changes.h"

#include <stdlib.h>

void pages_add(struct pages *p, const struct change *c)
{
  if (c->at < c->end && map_set(&p->map, (uint64_t)c->at / VOLUME_PAGE, p) != 0)
    p->has_all = true;
}

bool pages_have(const struct pages *p, const struct change *c)
{
  return c->at < c->end &&
         (p->has_all || map_get(&p->map, (uint64_t)c->at / VOLUME_PAGE) != nullptr);
}

int changes_add(struct volume *v, struct volume_file *f, const struct change *change,
                const char *old)
{
  struct change *c = malloc(sizeof *c + change->saved);
  if (c == nullptr || bytes_append(&f->changes, (void *)&c, sizeof(struct change *)) != 0) {
    free(c);
    return -1;
  }
  *c = *change;
  if (old != nullptr)
    memcpy(c->old, old, c->saved);
  else if (c->saved > 0)
    v->host->read(f, c->at, c->old, c->saved);
  return 0;
}

void changes_choose_covered(struct volume_file *f)
{
  struct change **all = changes_of(f);
  struct pages chosen = {};
  size_t first = 0;
  while (first < changes_count(f) && all[first]->is_chosen)
    first++;
  for (size_t i = changes_count(f); i-- > first;)
    if (all[i]->is_chosen)
      pages_add(&chosen, all[i]);
    else
      all[i]->is_chosen = pages_have(&chosen, all[i]);
  map_free(&chosen.map);
}

void changes_drop_chosen(struct volume_file *f)
{
  struct change **all = changes_of(f);
  size_t kept = 0;
  for (size_t i = 0; i < changes_count(f); i++)
    if (all[i]->is_chosen)
      free(all[i]);
    else
      all[kept++] = all[i];
  f->changes.length = kept * sizeof(struct change *);
  map_free(&f->saved_whole);
}

void changes_drop_all(struct volume_file *f)
{
  for (size_t i = 0; i < changes_count(f); i++)
    free(changes_of(f)[i]);
  bytes_free(&f->changes);
  map_free(&f->saved_whole);
}

void changes_undo(struct volume *v, struct volume_file *f, const struct change *c, int64_t size)
{
  if (c->at == c->end)
    return;
  const int64_t end = c->end < size ? c->end : size, page = c->at / VOLUME_PAGE;
  const int64_t zeros = c->at + (int64_t)c->saved < end ? c->at + (int64_t)c->saved : end;
  if (zeros > c->at)
    v->host->write(f, c->at, c->old, (size_t)(zeros - c->at));
  if (end > zeros)
    v->host->write(f, zeros, nullptr, (size_t)(end - zeros));
  /* If this call fails, only the count of used space is wrong. */
  (void)changes_set_blocks(v, f, page, page + 1, c->block);
}

int changes_set_blocks(struct volume *v, struct volume_file *f, int64_t first, int64_t end,
                       enum block_state state)
{
  const int64_t had = blocks_count(&f->taken, first, end);
  if (blocks_set(&f->taken, first, end, state != BLOCK_HOLE) != 0)
    return -1;
  if (v->is_full && !f->is_in_memory && first < end) {
    v->free_blocks += had - (state != BLOCK_HOLE ? end - first : 0);
    /* A write to a mapping succeeds even when no block is free. */
    v->free_blocks = v->free_blocks > 0 ? v->free_blocks : 0;
  }
  return blocks_set(&f->written, first, end, state == BLOCK_WRITTEN);
}
