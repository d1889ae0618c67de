#include "supervisor/files/unsynced.h"

#include "supervisor/files/touched.h"
#include "supervisor/tracee/notes.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
  PAGE = 4096,
  MAX_WHOLE_APPEND = 16 * PAGE,
  MAX_CHANGES = 4096, /* of a file. Then the older half reaches the disk, as it would in time */
  MAX_CHANGE_BYTES = MAX_CHANGES / 2 * PAGE /* a larger one is durable at once */
};

struct change {
  uint64_t mark;
  off_t at, end; /* the range that it changes */
  off_t size;    /* of the file before; -1 if the change leaves it */
  size_t saved;  /* the old bytes from `at` on */
  char old[];
};

static struct change **changes_of(const struct content *c)
{
  return (struct change **)(void *)c->changes.data;
}

static size_t count_of(const struct content *c)
{
  return c->changes.length / sizeof(struct change *);
}

static void forget_oldest(struct content *c, size_t count)
{
  for (size_t i = 0; i < count; i++)
    free(changes_of(c)[i]);
  bytes_consume(&c->changes, count * sizeof(struct change *));
}

static off_t size_of(int fd)
{
  return lseek(fd, 0, SEEK_END);
}

/* --- keeping ------------------------------------------------------------ */

/* Keeps a range as the file `from` has it. */
static void keep(struct content *c, int from, off_t at, off_t end, off_t size, off_t new_size)
{
  const off_t stop = end < size ? end : size;
  const size_t saved = stop > at ? (size_t)(stop - at) : 0;
  if (count_of(c) == MAX_CHANGES)
    forget_oldest(c, MAX_CHANGES / 2);
  struct change *change = node_need(calloc(1, sizeof *change + saved));
  *change = (struct change){node.tries, at, end, new_size != size ? size : -1, saved};
  if (saved > 0)
    (void)!pread(from, change->old, saved, at);
  memcpy(node_extend(&c->changes, sizeof change), &change, sizeof change);
}

static void copy_to_image(const struct content *c, off_t at, off_t end)
{
  char page[PAGE];
  while (at < end && (at = lseek(c->fd, at, SEEK_DATA)) >= 0 && at < end) {
    const ssize_t n = pread(c->fd, page, end - at < PAGE ? (size_t)(end - at) : PAGE, at);
    if (n <= 0)
      return;
    (void)!pwrite(c->image, page, (size_t)n, at);
    at += n;
  }
}

/* We hear of a write before the kernel makes it, so the image gets its bytes later. */
static void update_image(struct content *c)
{
  if (c->stale_end == c->stale_at)
    return;
  (void)!ftruncate(c->image, size_of(c->fd));
  (void)fallocate(c->image, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, c->stale_at,
                  c->stale_end - c->stale_at);
  copy_to_image(c, c->stale_at, c->stale_end);
  c->stale_at = c->stale_end = 0;
}

/* Keeps the pages of a range in which a mapped file differs from its image, and updates that. A hole
 * in the file was never written. */
static void compare(struct content *c, off_t at, off_t end)
{
  char now[PAGE], before[PAGE];
  if (c->image < 0)
    return;
  update_image(c);
  for (at -= at % PAGE; at < end && (at = lseek(c->fd, at, SEEK_DATA)) >= 0 && at < end;
       at += PAGE) {
    const ssize_t n = pread(c->fd, now, PAGE, at);
    if (n > 0 && pread(c->image, before, (size_t)n, at) == n &&
        memcmp(now, before, (size_t)n) != 0) {
      keep(c, c->image, at, at + n, at + n, at + n);
      (void)!pwrite(c->image, now, (size_t)n, at);
    }
  }
}

void unsynced_map(struct content *c)
{
  touched_forget(c);
  if (c->fd < 0 || c->image >= 0 || (c->image = memfd_create("hearsay-image", MFD_CLOEXEC)) < 0)
    return;
  (void)!ftruncate(c->image, size_of(c->fd));
  copy_to_image(c, 0, INT64_MAX);
}

void unsynced_write(struct content *c, off_t size, off_t at, size_t count)
{
  if (c->fd < 0 || at < 0 || at > INT64_MAX / 2 || count > INT64_MAX / 2)
    return;
  if (c->image >= 0) {
    compare(c, at, at + (off_t)count);
    c->stale_at = at;
    c->stale_end = at + (off_t)count;
  }
  if (count > MAX_CHANGE_BYTES) {
    forget_oldest(c, count_of(c));
    return;
  }
  const int is_whole = count <= (at >= size ? MAX_WHOLE_APPEND : PAGE);
  for (const off_t last = at + (off_t)count; at < last;) {
    const off_t next_page = at - at % PAGE + PAGE;
    const off_t end = is_whole || last < next_page ? last : next_page;
    keep(c, c->fd, at, end, size, end > size ? end : size);
    size = end > size ? end : size;
    at = end;
  }
}

/* What a file loses is one change, so that it is cut whole or not at all. */
void unsynced_resize(struct content *c, off_t size, off_t new_size)
{
  if (c->fd < 0 || new_size == size)
    return;
  compare(c, new_size, size);
  if (size - new_size > MAX_CHANGE_BYTES)
    forget_oldest(c, count_of(c));
  else if (new_size < size)
    keep(c, c->fd, new_size, size, size, new_size);
  else
    keep(c, c->fd, size, new_size, size, new_size);
  if (c->image >= 0)
    (void)!ftruncate(c->image, new_size);
}

/* --- syncing ------------------------------------------------------------ */

static void find_mapped_changes(struct thread *t, struct content *c)
{
  if (c->image >= 0) {
    update_image(c);
    touched_visit(t, c, compare);
  }
}

void unsynced_begin_sync(struct thread *t, struct content *c, off_t at, off_t end)
{
  if (c != NULL)
    find_mapped_changes(t, c);
  for (struct content *each = c == NULL ? tree_contents() : NULL; each != NULL; each = each->next)
    find_mapped_changes(t, each);
  t->synced = c;
  t->sync_at = at;
  t->sync_end = end;
  t->sync_mark = node.tries;
}

static int share_a_page(const struct change *a, const struct change *b)
{
  return a->at / PAGE <= (b->end - 1) / PAGE && b->at / PAGE <= (a->end - 1) / PAGE;
}

/* Forgets the changes that a sync has made durable: those of its range and of the size, and the
 * earlier ones that lie under them, since undoing these would spoil them. */
static void settle(struct content *c, const struct change *sync)
{
  static unsigned char is_durable[MAX_CHANGES];
  struct change **all = changes_of(c);
  const size_t count = count_of(c);
  struct change outside = {.at = INT64_MAX}; /* spans the durable changes that stick out */
  for (size_t i = count; i-- > 0;) {
    const struct change *one = all[i];
    is_durable[i] = one->mark <= sync->mark && (one->size >= 0 || share_a_page(one, sync) ||
                                                (outside.end > 0 && share_a_page(one, &outside)));
    if (is_durable[i] && (one->at < sync->at || one->end > sync->end)) {
      outside.at = one->at < outside.at ? one->at : outside.at;
      outside.end = one->end > outside.end ? one->end : outside.end;
    }
  }
  size_t kept = 0;
  for (size_t i = 0; i < count; i++)
    if (is_durable[i])
      free(all[i]);
    else
      all[kept++] = all[i];
  c->changes.length = kept * sizeof(struct change *);
}

void unsynced_end_sync(struct thread *t)
{
  const struct change sync = {.mark = t->sync_mark, .at = t->sync_at, .end = t->sync_end};
  struct content *c = t->synced;
  if (c != NULL)
    settle(c, &sync);
  for (struct content *each = c == NULL ? tree_contents() : NULL; each != NULL; each = each->next)
    settle(each, &sync);
  tree_settle_names(sync.mark);
  t->sync_mark = 0;
}

void unsynced_settle(uint64_t mark)
{
  const struct change sync = {.mark = mark, .end = INT64_MAX};
  for (struct content *c = tree_contents(); c != NULL; c = c->next) {
    compare(c, 0, INT64_MAX);
    settle(c, &sync);
  }
  tree_settle_names(mark);
}

void unsynced_write_back(int64_t now, int is_new_run)
{
  enum { PERIOD_S = 5, AGE = 30 / PERIOD_S };
  static uint64_t marks[AGE + 1]; /* at the beginnings of the last periods */
  static int64_t last;
  const int64_t period = now / (PERIOD_S * SECOND);
  if (is_new_run) {
    memset(marks, 0, sizeof marks);
    last = period;
  }
  if (period <= last)
    return;
  for (last = last > period - AGE - 1 ? last : period - AGE - 1; last < period;)
    marks[++last % (AGE + 1)] = node.tries;
  unsynced_settle(marks[(period + 1) % (AGE + 1)]);
}

/* --- losing ------------------------------------------------------------- */

static void undo(const struct content *c, const struct change *change)
{
  if (change->size >= 0)
    (void)!ftruncate(c->fd, change->size);
  (void)!pwrite(c->fd, change->old, change->saved, change->at);
}

void unsynced_discard(struct content *c)
{
  if (c->fd < 0)
    return;
  compare(c, 0, INT64_MAX);
  const off_t size = size_of(c->fd);
  off_t shortest = size; /* bytes that were cut off do not come back */
  for (size_t i = count_of(c); i-- > 0;) {
    const struct change *change = changes_of(c)[i];
    undo(c, change);
    if (change->size >= 0 && change->size < shortest)
      shortest = change->size;
  }
  (void)!ftruncate(c->fd, shortest);
  (void)!ftruncate(c->fd, size);
  const int is_mapped = c->image >= 0;
  tree_forget_changes(c);
  if (is_mapped)
    unsynced_map(c);
}

/* A disk may reorder writes. This undoes some of the first `count` changes, and returns how many. */
static size_t lose_out_of_order(struct content *c, size_t count, struct rng *random)
{
  size_t lost = 0;
  struct change **all = changes_of(c);
  for (size_t i = count; i-- > 0;) {
    int is_needed = all[i]->size >= 0 || rng_below(random, 2) == 0;
    for (size_t later = i + 1; later < count && !is_needed; later++)
      is_needed = all[later] != NULL && share_a_page(all[i], all[later]);
    if (!is_needed) {
      undo(c, all[i]);
      free(all[i]);
      all[i] = NULL;
      lost++;
    }
  }
  return lost;
}

/* How many of so many changes survive. Most often none does, which finds a missing sync soonest. */
static size_t draw_survivors(struct rng *random, size_t count)
{
  return rng_below(random, 2) == 0 ? 0 : (size_t)rng_below(random, count + 1);
}

/* Returns the number of changes that a file with a name has lost. */
static size_t lose_in_file(struct content *c, struct rng *random, int leaves_zeros)
{
  compare(c, 0, INT64_MAX);
  size_t lost = 0;
  if (count_of(c) > 0) {
    const off_t size = size_of(c->fd);
    const size_t survivors = draw_survivors(random, count_of(c) - (leaves_zeros ? 1 : 0));
    for (size_t i = count_of(c); i-- > survivors; lost++)
      undo(c, changes_of(c)[i]);
    if (leaves_zeros && c->links > 0 && size > size_of(c->fd) && ftruncate(c->fd, size) == 0)
      notes_add(TURN_NOTE_ZERO_TAIL, "");
    if (rng_below(random, 2) == 0)
      lost += lose_out_of_order(c, survivors, random);
  }
  if (lost > 0 && c->links > 0)
    notes_add(TURN_NOTE_LOST_WRITES, tree_path_of(c));
  tree_forget_changes(c);
  return c->links > 0 ? lost : 0;
}

static void tell_name(const char *path)
{
  notes_add(TURN_NOTE_LOST_NAME, path);
}

size_t unsynced_lose(uint64_t seed, int leaves_zeros)
{
  struct rng random;
  rng_init(&random, seed, "power");
  const size_t names = tree_count_unsettled_names(), survivors = draw_survivors(&random, names);
  size_t lost = names - survivors;
  tree_undo_names(survivors, tell_name);
  for (struct content *c = tree_contents(); c != NULL; c = c->next)
    lost += lose_in_file(c, &random, leaves_zeros);
  return lost;
}
