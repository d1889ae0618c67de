/* Do not change the order of the random draws: a command that a user has saved must still reproduce
 * the same run. In this file, `is_chosen` means that a change survives. */
#include "sim/disk/crash.h"

#include "sim/disk/changes.h"

enum { PAGE = VOLUME_PAGE };

/* --- names -------------------------------------------------------------- */

static size_t count_name_calls(const struct volume *v)
{
  size_t calls = 0;
  for (const struct volume_name *n = v->oldest; n != nullptr; n = n->newer)
    calls += n->older == nullptr || n->older->mark != n->mark;
  return calls;
}

/* Undoes the last `calls` calls that changed names, and commits the earlier calls. */
static void undo_names(struct volume *v, size_t calls)
{
  for (struct volume_name *n; calls > 0 && (n = v->newest) != nullptr;) {
    v->newest = n->older;
    *(v->newest != nullptr ? &v->newest->newer : &v->oldest) = nullptr;
    calls -= n->older == nullptr || n->older->mark != n->mark;
    v->name_count--;
    v->held_blocks -= n->held_blocks;
    v->host->end_name(n, false);
  }
  volume_commit(v);
}

/* --- pages -------------------------------------------------------------- */

/* Determines the size of a file after the power failure. `is_chosen` determines its bytes. */
struct fate {
  size_t sized;    /* the sizes set by the first `sized` changes survive */
  bool keeps_size; /* the file keeps its current size if the surviving size is smaller */
};

static int begins_call(const struct volume_file *f, size_t i)
{
  struct change **all = changes_of(f);
  return !all[i]->has_failed &&
         (i == 0 || all[i - 1]->mark != all[i]->mark || all[i - 1]->has_failed);
}

static size_t count_calls(const struct volume_file *f)
{
  size_t calls = 0;
  for (size_t i = 0; i < changes_count(f); i++)
    calls += (size_t)begins_call(f, i);
  return calls;
}

/* Draws how many of `count` calls survive. Most often none does, because that exposes a missing
 * sync soonest. */
static size_t draw_survivors(struct rng *random, size_t count)
{
  return rng_below(random, 2) == 0 ? 0 : (size_t)rng_below(random, count + 1);
}

/* Chooses the changes of the first `calls` calls. Returns the number of changes that precede the
 * first lost call. */
static size_t choose_calls(struct volume_file *f, size_t calls)
{
  size_t sized = 0, begun = 0;
  for (size_t i = 0; i < changes_count(f); i++) {
    begun += (size_t)begins_call(f, i);
    changes_of(f)[i]->is_chosen = begun <= calls && !changes_of(f)[i]->has_failed;
    sized += begun <= calls;
  }
  return sized;
}

/* Models a disk that reorders writes. Among the first `count` changes, it drops random calls that
 * did not change the file's size. Returns whether it dropped any call. */
static int drop_out_of_order(struct volume_file *f, size_t count, struct rng *random)
{
  struct change **all = changes_of(f);
  struct pages kept = {};
  bool has_dropped = false;
  for (size_t end = count, first; end > 0; end = first) {
    first = end - 1;
    if (all[first]->has_failed)
      continue;
    while (!begins_call(f, first))
      first--;
    bool is_needed = false;
    for (size_t i = first; i < end; i++)
      is_needed |= all[i]->size >= 0;
    is_needed = is_needed || rng_below(random, 2) == 0;
    for (size_t i = first; i < end; i++)
      is_needed |= pages_have(&kept, all[i]);
    for (size_t i = first; i < end; i++) {
      all[i]->is_chosen = is_needed;
      if (is_needed)
        pages_add(&kept, all[i]);
    }
    has_dropped |= !is_needed;
  }
  map_free(&kept.map);
  return has_dropped;
}

/* Draws separately which size survives and which changes of each page survive. The pages that a
 * truncation cut off follow the size. If a truncation is lost, so are the later writes to those
 * pages. However, ext4 may write the zeros in the first of those pages early. */
static struct fate scatter(struct volume_file *f, struct rng *random, bool leaves_zeros)
{
  const struct fate fate = {.sized = (size_t)rng_below(random, changes_count(f) + 1)};
  int64_t first_cut_page = INT64_MAX;
  bool is_resized = false;
  for (size_t i = 0; i < changes_count(f); i++) {
    struct change *c = changes_of(f)[i];
    if (c->kind == CHANGE_RESIZE)
      is_resized = i < fate.sized;
    if (c->kind == CHANGE_RESIZE && !is_resized && c->at < c->size) {
      const int64_t page = leaves_zeros ? changes_pages(c->at) : c->at / PAGE;
      first_cut_page = page < first_cut_page ? page : first_cut_page;
    }
    if (c->has_failed || c->at / PAGE >= first_cut_page)
      c->is_chosen = false;
    else if (c->kind == CHANGE_CUT ? is_resized : c->size >= 0 && i < fate.sized && !leaves_zeros)
      c->is_chosen = true;
    else
      c->is_chosen = rng_below(random, 2) == 0;
  }
  return fate;
}

/* Returns whether the file has a single change, which either survives whole or is lost whole. */
static bool is_one_step(const struct volume_file *f)
{
  const struct change *first = changes_of(f)[0];
  return changes_count(f) == 1 && !first->has_failed && (first->size < 0 || first->saved == 0);
}

static struct fate draw_fate(struct volume_file *f, struct rng *random, struct rng *scattering,
                             bool leaves_zeros)
{
  const size_t calls = count_calls(f);
  const size_t survivors = calls > 0 ? draw_survivors(random, calls - (leaves_zeros ? 1 : 0)) : 0;
  const struct fate fate = {choose_calls(f, survivors), leaves_zeros};
  const bool has_dropped =
    calls > 0 && rng_below(random, 2) == 0 && drop_out_of_order(f, fate.sized, random);
  const bool may_scatter = leaves_zeros || (survivors == calls && !has_dropped);
  if (may_scatter && !is_one_step(f) && rng_below(scattering, leaves_zeros ? 8 : 2) == 0)
    return scatter(f, scattering, leaves_zeros);
  return fate;
}

static int64_t size_after(const struct volume_file *f, struct fate fate, int64_t size)
{
  for (size_t i = fate.sized; i < changes_count(f); i++) {
    const int64_t before = changes_of(f)[i]->size;
    if (before >= 0)
      return fate.keeps_size && size > before ? size : before;
  }
  return size;
}

static struct crash_losses undo_changes(struct volume *v, struct volume_file *f, struct fate fate)
{
  struct crash_losses lost = {};
  const int64_t size = size_after(f, fate, v->host->size(f));
  uint64_t counted = 0;
  changes_choose_covered(f);
  v->host->resize(f, size);
  for (size_t i = changes_count(f); i-- > 0;) {
    const struct change *c = changes_of(f)[i];
    const int loses_bytes = !c->is_chosen && c->at < c->end;
    const int loses_size = c->size >= 0 && i >= fate.sized;
    if (loses_bytes)
      changes_undo(v, f, c, size);
    if (loses_bytes || loses_size) {
      lost.changes += c->mark != counted;
      counted = c->mark;
      lost.zero_tails |= c->size >= 0 && c->size < size && c->end > c->size && !c->has_failed;
    } else {
      f->has_reached_disk = true;
    }
  }
  (void)blocks_set(&f->written, changes_pages(size), INT64_MAX, false);
  return lost;
}

static void restart(struct volume *v)
{
  for (struct volume_file *f = nullptr; (f = v->host->next(v, f)) != nullptr;) {
    changes_drop_all(f);
    f->has_unseen_error = false;
    f->is_freed &= f->is_unlinked;
  }
  v->has_unseen_error = false;
}

struct crash_losses crash_volume(struct volume *v, uint64_t seed, bool leaves_zeros)
{
  struct rng random, scattering;
  rng_init(&random, seed, "power");
  rng_init(&scattering, seed, "scattered pages");
  const size_t names = count_name_calls(v);
  struct crash_losses all = {.changes = names - draw_survivors(&random, names)};
  undo_names(v, all.changes);
  for (struct volume_file *f = nullptr; (f = v->host->next(v, f)) != nullptr;) {
    struct crash_losses lost = {};
    if (v->host->find_writes != nullptr)
      v->host->find_writes(f);
    if (changes_count(f) > 0)
      lost = undo_changes(v, f, draw_fate(f, &random, &scattering, leaves_zeros));
    f->has_lost_writes = lost.changes > 0;
    all.changes += lost.changes;
    all.zero_tails += leaves_zeros ? lost.zero_tails : 0;
  }
  restart(v);
  return all;
}

/* --- logs --------------------------------------------------------------- */

/* Returns the length of a log without the appends that still wait for a sync. */
static int64_t durable_length(struct volume *v, struct volume_file *f)
{
  for (size_t i = 0; i < changes_count(f); i++)
    if (!changes_of(f)[i]->has_failed)
      return changes_of(f)[i]->at;
  return v->host->size(f);
}

static size_t count_appends_after(const struct volume_file *f, int64_t length)
{
  size_t count = 0;
  uint64_t counted = 0;
  for (size_t i = changes_count(f); i-- > 0 && changes_of(f)[i]->end > length;) {
    count += changes_of(f)[i]->mark != counted;
    counted = changes_of(f)[i]->mark;
  }
  return count;
}

/* Draws how many of `count` unsynced bytes survive. All and none each get a chance of 1 in 4. */
static int64_t draw_bytes(struct rng *random, int64_t count)
{
  switch (rng_below(random, 4)) {
  case 0:
    return 0;
  case 1:
    return count;
  default:
    return (int64_t)rng_below(random, (uint64_t)count + 1);
  }
}

/* With a chance of 1 in 4, zeroes a random part of the surviving bytes from `at` up to `end`.
 * Returns the number of appends that this damages and that were otherwise complete. */
static size_t punch_log(struct volume *v, struct volume_file *f, struct rng *random, int64_t at,
                        int64_t end)
{
  if (at == end || rng_below(random, 4) > 0)
    return 0;
  at += (int64_t)rng_below(random, (uint64_t)(end - at));
  const int64_t count = (int64_t)rng_below(random, (uint64_t)(end - at)) + 1;
  v->host->write(f, at, nullptr, (size_t)count);
  const size_t later = count_appends_after(f, at + count - 1);
  return count_appends_after(f, at) - later + (later > count_appends_after(f, end));
}

static size_t tear_log(struct volume *v, struct volume_file *f, struct rng *random)
{
  const int64_t durable = durable_length(v, f), size = v->host->size(f);
  if (durable == size)
    return 0;
  const int64_t left = durable + draw_bytes(random, size - durable);
  const size_t lost = punch_log(v, f, random, durable, left) + count_appends_after(f, left);
  v->host->resize(f, left);
  (void)changes_set_blocks(v, f, changes_pages(left), INT64_MAX, BLOCK_HOLE);
  f->has_reached_disk |= left > 0;
  return lost;
}

/* Overwrites a random tail of the log's unsynced bytes with zeros. Returns whether the log had
 * unsynced bytes. */
static int zero_log(struct volume *v, struct volume_file *f, struct rng *random)
{
  const int64_t durable = durable_length(v, f), size = v->host->size(f);
  if (durable == size)
    return 0;
  const int64_t at = durable + draw_bytes(random, size - durable - 1);
  v->host->write(f, at, nullptr, (size_t)(size - at));
  changes_drop_all(f);
  return 1;
}

struct crash_losses crash_logs(struct volume *v, struct rng *random, bool leaves_zeros)
{
  struct crash_losses lost = {};
  for (struct volume_file *f = nullptr; (f = v->host->next(v, f)) != nullptr;) {
    volume_evict(v, f, 0, INT64_MAX);
    lost.zero_tails += leaves_zeros && zero_log(v, f, random);
  }
  lost.changes = rng_below(random, 2) == 0 ? 0 : count_name_calls(v);
  undo_names(v, lost.changes);
  for (struct volume_file *f = nullptr; (f = v->host->next(v, f)) != nullptr;) {
    const size_t appends = v->host->path(f) != nullptr ? tear_log(v, f, random) : 0;
    f->has_lost_writes = appends > 0;
    lost.changes += appends;
  }
  restart(v);
  return lost;
}
