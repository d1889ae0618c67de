/* Files only grow at the end, and truncation is durable at once. So the durable content is always a
 * prefix of the current content. Each file also has a current and a durable name. */
#include "sim/members/disk.h"

#include <stdlib.h>
#include <string.h>

static struct disk_file *disk_file(struct file *f)
{
  return (struct disk_file *)f;
}

static int read_all(struct file *file, struct bytes *into, struct error *e)
{
  struct disk_file *f = disk_file(file);
  return bytes_append_slice(into, bytes_slice(&f->content)) == 0 ? 0
                                                                 : error_set(e, "out of memory");
}

/* Counts the appends that end after `length`. Only unsynced ones are known. */
static size_t count_appends_after(const struct disk_file *f, size_t length)
{
  const size_t *ends = (const size_t *)(void *)f->ends.data, all = f->ends.length / sizeof *ends;
  size_t count = 0;
  while (count < all && ends[all - 1 - count] > length)
    count++;
  return count;
}

static void make_durable(struct disk_file *f, size_t length)
{
  f->durable = length;
  bytes_consume(&f->ends, f->ends.length - count_appends_after(f, length) * sizeof length);
}

static enum disk_outcome outcome_of(const struct disk *d, enum disk_call call)
{
  return d->rules != NULL ? (enum disk_outcome)d->rules->outcomes[call] : DISK_WORKS;
}

static enum disk_outcome begin_call(const struct disk *d, enum disk_call call)
{
  const enum disk_outcome outcome = outcome_of(d, call);
  if (outcome != DISK_WORKS)
    d->report(d->ctx, call, outcome);
  return outcome;
}

static int fail(const struct disk_file *f, const char *verb, enum disk_outcome outcome,
                struct error *e)
{
  return error_set(e, "cannot %s %s: %s", verb, f->name,
                   outcome == DISK_FULL ? "No space left on device" : "Input/output error");
}

/* The size of the file has reached the disk, and its bytes from `at` on have not. */
static void zero_from(struct disk_file *f, size_t at)
{
  if (at < f->content.length)
    memset(f->content.data + at, 0, f->content.length - at);
  make_durable(f, f->content.length);
}

static int append(struct file *file, struct slice data, struct error *e)
{
  struct disk_file *f = disk_file(file);
  const size_t end = f->content.length + data.length;
  const enum disk_outcome outcome = begin_call(f->disk, DISK_APPEND);
  if (outcome == DISK_FAILS || outcome == DISK_FULL)
    return fail(f, "write", outcome, e);
  if (bytes_reserve(&f->ends, sizeof end) != 0 || bytes_append_slice(&f->content, data) != 0)
    return error_set(e, "out of memory");
  return data.length > 0 ? bytes_append(&f->ends, &end, sizeof end) : 0;
}

static int truncate_file(struct file *file, uint64_t length, struct error *e)
{
  struct disk_file *f = disk_file(file);
  (void)e;
  if (length < f->content.length) {
    (void)begin_call(f->disk, DISK_TRUNCATE);
    if (f->disk->repair.file == f && length <= f->disk->repair.at)
      f->disk->repair.file = NULL;
    f->content.length = (size_t)length;
    f->ends.length -= count_appends_after(f, f->content.length) * sizeof(size_t);
    if (f->durable > length)
      f->durable = (size_t)length;
    if (f->wanted > length)
      f->wanted = (size_t)length;
  }
  return 0;
}

/* -- Names */

/* The file with this current name, or NULL. */
static struct disk_file *find(const struct disk *d, struct slice name)
{
  struct disk_file *f = d->files;
  while (f != NULL && !slice_equal(slice_of(f->name), name))
    f = f->next;
  return f;
}

static int rename_file(struct file *file, struct slice name, struct error *e)
{
  struct disk_file *f = disk_file(file);
  if (name.length > DISK_NAME_BYTES)
    return error_set(e, "a name of %zu bytes is too long", name.length);
  if (f->is_open) /* or else it gets its first name */
    (void)begin_call(f->disk, DISK_RENAME);
  struct disk_file *other = find(f->disk, name);
  if (other != NULL)
    other->name[0] = '\0'; /* it is replaced */
  memcpy(f->name, name.data, name.length);
  f->name[name.length] = '\0';
  return 0;
}

/* Syncs the folder, which makes all names durable. */
static void persist_names(struct disk *d)
{
  for (struct disk_file *f = d->files; f != NULL; f = f->next)
    memcpy(f->durable_name, f->name, sizeof f->name);
}

/* As a real file does, syncs the folder only when the file has a new name. */
static void persist_name(struct disk_file *f)
{
  if (strcmp(f->name, f->durable_name) != 0)
    persist_names(f->disk);
}

/* -- Files */

/* This takes no time, so it cannot hang. */
static int flush(struct file *file, struct error *e)
{
  struct disk_file *f = disk_file(file);
  if (outcome_of(f->disk, DISK_SYNC) != DISK_HANGS &&
      begin_call(f->disk, DISK_SYNC) == DISK_FAILS) {
    zero_from(f, f->durable);
    return fail(f, "sync", DISK_FAILS, e);
  }
  make_durable(f, f->content.length);
  persist_name(f);
  return 0;
}

static void end_sync(struct event *self)
{
  struct disk_file *f = (struct disk_file *)((char *)self - offsetof(struct disk_file, event));
  struct disk *d = f->disk; /* the file may be gone when the request is done */
  struct file_sync *request = f->request;
  f->request = NULL;
  if (f->outcome == DISK_FAILS) {
    struct error e;
    (void)fail(f, "sync", DISK_FAILS, &e);
    request->done(request, e.text);
  } else {
    if (f->durable < f->wanted)
      make_durable(f, f->wanted);
    persist_name(f); /* it was not renamed since the sync began */
    request->done(request, NULL);
  }
  d->synced(d->ctx);
}

static int begin_sync(struct file *file, struct file_sync *request, struct error *e)
{
  struct disk_file *f = disk_file(file);
  struct schedule *s = f->disk->schedule;
  (void)e;
  f->disk->syncs++;
  f->outcome = begin_call(f->disk, DISK_SYNC);
  if (f->outcome == DISK_FAILS)
    zero_from(f, f->durable);
  if (f->outcome != DISK_HANGS)
    schedule_at(s, &f->event, s->now_us + f->disk->sync_us);
  f->request = request;
  f->wanted = f->content.length;
  return 0;
}

void disk_release_syncs(struct disk *d)
{
  for (struct disk_file *f = d->files; f != NULL; f = f->next)
    if (f->request != NULL && f->outcome == DISK_HANGS) {
      f->outcome = DISK_WORKS;
      schedule_at(d->schedule, &f->event, d->schedule->now_us + d->sync_us);
    }
}

static void note_synced(struct file *file, uint64_t length)
{
  disk_file(file)->noted = length;
}

static uint64_t noted_synced(struct file *file)
{
  return disk_file(file)->noted;
}

static void close_file(struct file *file)
{
  struct disk_file *f = disk_file(file);
  schedule_cancel(f->disk->schedule, &f->event);
  f->request = NULL;
  f->is_open = 0;
}

static const struct file_vtable vtable = {
  .read = read_all,
  .append = append,
  .truncate = truncate_file,
  .sync = begin_sync,
  .flush = flush,
  .rename = rename_file,
  .note_synced = note_synced,
  .noted_synced = noted_synced,
  .close = close_file,
};

void disk_init(struct disk *d, struct schedule *schedule, uint64_t seed, int64_t sync_us,
               void (*synced)(void *ctx), void *ctx)
{
  *d = (struct disk){.schedule = schedule, .sync_us = sync_us, .synced = synced, .ctx = ctx};
  rng_init(&d->random, seed, "disk");
}

static void free_file(struct disk_file *f)
{
  if (f->disk->repair.file == f)
    f->disk->repair.file = NULL;
  bytes_free(&f->content);
  bytes_free(&f->ends);
  free(f);
}

void disk_free(struct disk *d)
{
  bytes_free(&d->repair.tail);
  while (d->files != NULL) {
    struct disk_file *f = d->files;
    d->files = f->next;
    free_file(f);
  }
}

/* Frees the files that have neither a current nor a durable name. */
static void free_lost(struct disk *d)
{
  struct disk_file **at = &d->files;
  while (*at != NULL) {
    struct disk_file *f = *at;
    if (f->name[0] == '\0' && f->durable_name[0] == '\0' && !f->is_open) {
      *at = f->next;
      free_file(f);
    } else {
      at = &f->next;
    }
  }
}

/* Finds a file that is closed, or makes it. */
static struct disk_file *closed_file(struct disk *d, struct slice name, struct error *e)
{
  struct disk_file *f = find(d, name);
  if (f != NULL) {
    if (!f->is_open)
      return f;
    error_set(e, "cannot lock %.*s: it is in use by this node", (int)name.length, name.data);
    return NULL;
  }
  free_lost(d);
  f = calloc(1, sizeof *f);
  if (f == NULL) {
    error_set(e, "out of memory");
    return NULL;
  }
  f->file.vtable = &vtable;
  f->event.run = end_sync;
  f->disk = d;
  if (rename_file(&f->file, name, e) != 0) {
    free(f);
    return NULL;
  }
  struct disk_file **end = &d->files;
  while (*end != NULL)
    end = &(*end)->next;
  *end = f;
  return f;
}

struct file *disk_open(struct disk *d, struct slice name, struct error *e)
{
  struct disk_file *f = closed_file(d, name, e);
  if (f == NULL)
    return NULL;
  f->is_open = 1;
  return &f->file;
}

int disk_list(const struct disk *d, struct bytes *names, struct error *e)
{
  for (const struct disk_file *f = d->files; f != NULL; f = f->next)
    if (f->name[0] != '\0' && bytes_append(names, f->name, strlen(f->name) + 1) != 0)
      return error_set(e, "out of memory");
  return 0;
}

void disk_remove(struct disk *d, struct slice name)
{
  struct disk_file *f = find(d, name);
  if (f != NULL)
    f->name[0] = '\0';
}

/* Draws how many of `count` unsynced bytes survive. All and none each get a chance of 1 in 4. */
static size_t survivors(struct rng *random, size_t count)
{
  switch (rng_below(random, 4)) {
  case 0:
    return 0;
  case 1:
    return count;
  default:
    return (size_t)rng_below(random, count + 1);
  }
}

/* A disk may reorder writes. So a range of the surviving bytes of a file may read as zeroes. Returns
 * the number of whole appends that this spoils. */
static size_t lose_some(struct rng *random, struct disk_file *f, size_t length)
{
  if (length == 0 || rng_below(random, 4) > 0)
    return 0;
  const size_t skipped = (size_t)rng_below(random, length), begin = f->durable + skipped;
  const size_t count = (size_t)rng_below(random, length - skipped) + 1;
  memset(f->content.data + begin, 0, count);
  const size_t later = count_appends_after(f, begin + count - 1);
  const size_t cut = count_appends_after(f, f->durable + length);
  return count_appends_after(f, begin) - later + (later > cut);
}

/* Unsynced changes of names survive together or not at all. Files left without a name are lost.
 * Returns the number of names that it undoes. */
static size_t crash_names(struct disk *d)
{
  size_t lost = 0;
  if (rng_below(&d->random, 2) == 0)
    persist_names(d);
  for (struct disk_file *f = d->files; f != NULL; f = f->next) {
    lost += strcmp(f->name, f->durable_name) != 0;
    memcpy(f->name, f->durable_name, sizeof f->name);
  }
  free_lost(d);
  return lost;
}

size_t disk_crash(struct disk *d)
{
  size_t lost = crash_names(d);
  for (struct disk_file *f = d->files; f != NULL; f = f->next) {
    if (f->content.length == f->durable)
      continue;
    size_t left = survivors(&d->random, f->content.length - f->durable);
    lost += lose_some(&d->random, f, left);
    f->durable += left;
    lost += count_appends_after(f, f->durable);
    f->content.length = f->durable;
    f->ends.length = 0;
  }
  return lost;
}

size_t disk_zero_tails(struct disk *d)
{
  size_t count = 0;
  for (struct disk_file *f = d->files; f != NULL; f = f->next)
    if (f->content.length > f->durable) {
      zero_from(f, f->durable + survivors(&d->random, f->content.length - f->durable - 1));
      count++;
    }
  return count;
}

/* -- Damage */

static int is_candidate(const struct disk_file *f)
{
  return f->name[0] != '\0' && f->durable > 0;
}

static struct disk_file *choose(const struct disk *d, unsigned number)
{
  unsigned count = 0;
  for (const struct disk_file *f = d->files; f != NULL; f = f->next)
    count += (unsigned)is_candidate(f);
  if (count == 0)
    return NULL;
  number %= count;
  struct disk_file *f = d->files;
  while (f != NULL && !(is_candidate(f) && number-- == 0))
    f = f->next;
  return f;
}

static const char *repair(struct disk_repair *r)
{
  struct disk_file *f = r->file;
  r->file = NULL;
  if (f == NULL || f->name[0] == '\0')
    return NULL;
  if (r->mask != 0)
    ((uint8_t *)f->content.data)[r->at] ^= r->mask;
  else if (f->content.length != r->at ||
           bytes_append_slice(&f->content, bytes_slice(&r->tail)) != 0)
    return NULL;
  make_durable(f, f->content.length);
  return f->name;
}

const char *disk_apply_damage(struct disk *d, struct disk_damage damage)
{
  struct disk_repair *r = &d->repair;
  if (damage.kind == DISK_REPAIR)
    return repair(r);
  struct disk_file *f = choose(d, damage.file);
  if (f == NULL)
    return NULL;
  for (struct disk_file *each = d->files; each != NULL; each = each->next)
    make_durable(each, each->content.length);
  persist_names(d);
  (void)repair(r);
  r->at = damage.place % f->content.length;
  r->mask = damage.kind == DISK_FLIP_BIT ? damage.mask : 0;
  r->tail.length = 0;
  if (r->mask != 0)
    ((uint8_t *)f->content.data)[r->at] ^= r->mask;
  else if (bytes_append(&r->tail, f->content.data + r->at, f->content.length - r->at) == 0)
    f->content.length = f->durable = r->at;
  else
    return NULL;
  r->file = f;
  return f->name;
}

/* -- Access from outside the node */

struct slice disk_content(const struct disk *d, struct slice name)
{
  const struct disk_file *f = find(d, name);
  if (f == NULL)
    return (struct slice){0};
  return f->content.length == 0 ? SLICE("") : bytes_slice(&f->content);
}

int disk_replace(struct disk *d, struct slice name, struct slice content)
{
  struct disk_file *f = closed_file(d, name, NULL);
  if (f == NULL || bytes_reserve(&f->content, content.length) != 0)
    return -1;
  if (d->repair.file == f)
    d->repair.file = NULL;
  f->noted = 0;
  f->content.length = 0;
  (void)bytes_append_slice(&f->content, content); /* there is room */
  f->durable = content.length;
  f->ends.length = 0;
  persist_name(f);
  return 0;
}

int disk_delete(struct disk *d, struct slice name)
{
  struct disk_file *f = find(d, name);
  if (f != NULL && f->is_open)
    return -1;
  disk_remove(d, name);
  persist_names(d);
  return 0;
}
