#include "sim/members/disk.h"

#include "sim/disk/damage.h"

#include <stdlib.h>
#include <string.h>

static struct disk_file *disk_file(struct file *f)
{
  return (struct disk_file *)f;
}

/* -- The host of the volume */

/* How to undo a change of a file's name. */
struct renaming {
  struct volume_name name; /* must be first */
  struct disk_file *file;
  char before[DISK_NAME_BYTES + 1];
};

static struct disk_file *file_of(struct volume_file *state)
{
  return (struct disk_file *)((char *)state - offsetof(struct disk_file, state));
}

static struct volume_file *next_file(struct volume *v, struct volume_file *state)
{
  struct disk_file *f = state != nullptr ? file_of(state)->next : ((struct disk *)v)->files;
  return f != nullptr ? &f->state : nullptr;
}

static const char *path_of(struct volume_file *state)
{
  return file_of(state)->name[0] != '\0' ? file_of(state)->name : nullptr;
}

static int64_t size_of(struct volume_file *state)
{
  return (int64_t)file_of(state)->content.length;
}

/* A file only gets longer in a repair, and its buffer still has that room. */
static void resize(struct volume_file *state, int64_t size)
{
  struct bytes *content = &file_of(state)->content;
  if ((size_t)size > content->length)
    memset(content->data + content->length, 0, (size_t)size - content->length);
  content->length = (size_t)size;
}

static void read_bytes(struct volume_file *state, int64_t at, char *bytes, size_t count)
{
  memcpy(bytes, file_of(state)->content.data + at, count);
}

static void write_bytes(struct volume_file *state, int64_t at, const char *bytes, size_t count)
{
  if (bytes != nullptr)
    memcpy(file_of(state)->content.data + at, bytes, count);
  else
    memset(file_of(state)->content.data + at, 0, count);
}

static int64_t find_data(struct volume_file *state, int64_t at, int64_t *hole)
{
  *hole = size_of(state);
  return at < *hole ? at : -1;
}

static void end_name(struct volume_name *n, bool is_durable)
{
  struct renaming *r = (struct renaming *)n;
  if (!is_durable)
    memcpy(r->file->name, r->before, sizeof r->before);
  r->file->holds--;
  free(r);
}

static const struct volume_host host = {.never_preallocates = 1,
                                        .is_never_emptied = true,
                                        .next = next_file,
                                        .path = path_of,
                                        .size = size_of,
                                        .resize = resize,
                                        .read = read_bytes,
                                        .write = write_bytes,
                                        .find_data = find_data,
                                        .end_name = end_name};

/* -- Faults */

static struct slice rules_of(const struct disk *d)
{
  return d->rules != nullptr ? bytes_slice(d->rules) : (struct slice){};
}

static enum disk_outcome outcome_of(const struct disk_file *f, enum disk_call call)
{
  return disk_look_up(rules_of(f->disk), call, f->name);
}

static enum disk_outcome report(const struct disk_file *f, enum disk_call call,
                                enum disk_outcome outcome)
{
  const struct disk *d = f->disk;
  if (d->report != nullptr && (outcome != DISK_WORKS || call == DISK_SYNC))
    d->report(d->ctx, call, outcome, f->name);
  return outcome;
}

static void trace(const struct disk_file *f, struct disk_step step)
{
  if (step.path == nullptr)
    step.path = f->name;
  if (f->disk->trace != nullptr)
    f->disk->trace(f->disk->ctx, &step);
}

static enum disk_outcome begin_call(const struct disk_file *f, enum disk_call call)
{
  return report(f, call, outcome_of(f, call));
}

/* Call this before a file takes or frees blocks. */
static void update_space(struct disk *d)
{
  volume_set_full(&d->volume, disk_is_full(rules_of(d)));
}

static void free_if_removed(struct disk_file *f)
{
  update_space(f->disk);
  if (f->name[0] == '\0' && !f->is_open)
    volume_free_blocks(&f->disk->volume, &f->state);
}

static int fail(const struct disk_file *f, const char *verb, enum disk_outcome outcome,
                struct error *e)
{
  return error_set(e, "cannot %s %s: %s", verb, f->name,
                   outcome == DISK_FULL ? "No space left on device" : "Input/output error");
}

/* -- Names */

/* The file with this current name, or NULL. */
static struct disk_file *find(const struct disk *d, struct slice name)
{
  struct disk_file *f = d->files;
  while (f != nullptr && !slice_equal(slice_of(f->name), name))
    f = f->next;
  return f;
}

/* The empty name removes the file. On out of memory the change is durable at once. */
static void set_name(struct disk_file *f, struct slice name, int is_same_call)
{
  struct volume *v = &f->disk->volume;
  struct renaming *r = malloc(sizeof *r);
  if (r != nullptr) {
    r->file = f;
    memcpy(r->before, f->name, sizeof f->name);
    f->holds++;
    volume_rename(v, &r->name, name.length == 0 ? &f->state : nullptr,
                  name.length > 0 ? &f->state : nullptr, is_same_call);
  } else {
    volume_commit(v);
  }
  memcpy(f->name, name.data, name.length);
  f->name[name.length] = '\0';
  free_if_removed(f);
}

static int rename_file(struct file *file, struct slice name, struct error *e)
{
  struct disk_file *f = disk_file(file);
  if (name.length > DISK_NAME_BYTES)
    return error_set(e, "a name of %zu bytes is too long", name.length);
  struct disk_file *other = find(f->disk, name);
  char before[sizeof f->name];
  memcpy(before, f->name, sizeof before);
  if (other != nullptr)
    set_name(other, SLICE(""), 0);
  set_name(f, name, other != nullptr);
  if (f->is_open) { /* or else it gets its first name */
    (void)begin_call(f, DISK_RENAME);
    trace(f, (struct disk_step){.call = "rename", .path = before, .new_path = f->name});
  }
  return 0;
}

/* -- Syncs */

/* Returns the outcome that it really has. */
static enum disk_outcome start_sync(struct disk_file *f, struct volume_sync *s,
                                    enum disk_outcome outcome)
{
  struct volume *v = &f->disk->volume;
  *s = (struct volume_sync){.scope = VOLUME_FILE, .file = &f->state, .end = INT64_MAX};
  volume_begin_sync(v, s);
  trace(f, (struct disk_step){.call = "sync"});
  if (outcome == DISK_FAILS && !volume_must_write(v, s, &f->state))
    return DISK_WORKS;
  if (outcome == DISK_FAILS)
    volume_fail_sync(v, s, &f->state);
  return outcome;
}

/* As a real file does, this syncs the folder too if the file has a new name. */
static int finish_sync(struct disk_file *f, const struct volume_sync *s, struct error *e)
{
  struct volume *v = &f->disk->volume;
  const int has_new_name = volume_has_new_name(v, &f->state);
  unsigned errors = 0; /* nobody else has the file open */
  const enum disk_outcome outcome = volume_end_sync(v, s, &errors) == 0 ? DISK_WORKS : DISK_FAILS;
  trace(f, (struct disk_step){.call = "synced", .outcome = outcome});
  if (outcome != DISK_WORKS)
    return fail(f, "sync", DISK_FAILS, e);
  if (has_new_name)
    volume_commit(v);
  return 0;
}

/* No fault strikes this one. */
static int sync_now(struct disk_file *f, struct error *e)
{
  struct volume_sync s;
  (void)start_sync(f, &s, DISK_WORKS);
  return finish_sync(f, &s, e);
}

/* This takes no time, so it cannot hang. */
static int flush(struct file *file, struct error *e)
{
  struct disk_file *f = disk_file(file);
  struct volume_sync s;
  const enum disk_outcome outcome = start_sync(f, &s, outcome_of(f, DISK_SYNC));
  (void)report(f, DISK_SYNC, outcome == DISK_HANGS ? DISK_WORKS : outcome);
  return finish_sync(f, &s, e);
}

static void end_sync(struct event *self)
{
  struct disk_file *f = (struct disk_file *)((char *)self - offsetof(struct disk_file, event));
  struct disk *d = f->disk; /* the file may be gone when the request is done */
  struct file_sync *request = f->request;
  struct error e;
  f->request = nullptr;
  request->done(request, finish_sync(f, &f->sync, &e) != 0 ? e.text : nullptr);
  d->synced(d->ctx);
}

static int begin_sync(struct file *file, struct file_sync *request, struct error *e)
{
  struct disk_file *f = disk_file(file);
  struct schedule *s = f->disk->schedule;
  const enum disk_outcome outcome = start_sync(f, &f->sync, outcome_of(f, DISK_SYNC));
  (void)e;
  f->disk->syncs++;
  f->is_hanging = report(f, DISK_SYNC, outcome) == DISK_HANGS;
  if (!f->is_hanging)
    schedule_at(s, &f->event, s->now_us + f->disk->sync_us);
  f->request = request;
  return 0;
}

void disk_release_syncs(struct disk *d)
{
  for (struct disk_file *f = d->files; f != nullptr; f = f->next)
    if (f->request != nullptr && f->is_hanging && outcome_of(f, DISK_SYNC) != DISK_HANGS) {
      f->is_hanging = 0;
      schedule_at(d->schedule, &f->event, d->schedule->now_us + d->sync_us);
    }
}

/* -- Files */

static uint64_t length_of(struct file *file)
{
  return disk_file(file)->content.length;
}

static int read_at(struct file *file, uint64_t at, char *into, size_t count, struct error *e)
{
  struct disk_file *f = disk_file(file);
  if (at + count > f->content.length)
    return error_set(e, "cannot read %s: it was cut", f->name);
  if (count > 0)
    read_bytes(&f->state, (int64_t)at, into, count);
  return 0;
}

/* No crash undoes this write. Its loss only matters if the last sync is damaged too, and no script
 * could survive both. */
static int overwrite(struct file *file, uint64_t at, struct slice data, struct error *e)
{
  struct disk_file *f = disk_file(file);
  struct disk_step step = {.call = "write", .at = (int64_t)at, .bytes = (int64_t)data.length};
  if (begin_call(f, DISK_OVERWRITE) == DISK_FAILS || at + data.length > f->content.length)
    step.outcome = DISK_FAILS;
  trace(f, step);
  if (step.outcome != DISK_WORKS)
    return fail(f, "write", step.outcome, e);
  write_bytes(&f->state, step.at, data.data, data.length);
  return 0;
}

static int add_bytes(struct disk_file *f, struct slice data)
{
  const int64_t size = size_of(&f->state);
  if (bytes_reserve(&f->content, data.length) != 0 ||
      volume_write(&f->disk->volume, &f->state, size, size, (int64_t)data.length) != 0)
    return -1;
  return bytes_append_slice(&f->content, data);
}

static int append(struct file *file, struct slice data, struct error *e)
{
  struct disk_file *f = disk_file(file);
  const int64_t count = (int64_t)data.length;
  update_space(f->disk);
  struct disk_step step = {.call = "write", .at = size_of(&f->state), .bytes = count};
  if (begin_call(f, DISK_APPEND) == DISK_FAILS)
    step.outcome = DISK_FAILS;
  else if (volume_room(&f->disk->volume, &f->state, step.at, count) < count)
    step.outcome = report(f, DISK_APPEND, DISK_FULL);
  trace(f, step);
  if (step.outcome != DISK_WORKS)
    return fail(f, "write", step.outcome, e);
  return add_bytes(f, data) == 0 ? 0 : error_set(e, "out of memory");
}

static int cut(struct disk_file *f, size_t length)
{
  struct volume *v = &f->disk->volume;
  update_space(f->disk);
  if (volume_resize(v, &f->state, size_of(&f->state), (int64_t)length) != 0)
    return -1;
  f->content.length = length;
  return 0;
}

static int truncate_file(struct file *file, uint64_t length, struct error *e)
{
  struct disk_file *f = disk_file(file);
  if (length >= f->content.length)
    return 0;
  (void)begin_call(f, DISK_TRUNCATE);
  trace(f, (struct disk_step){.call = "resize", .bytes = (int64_t)length});
  return cut(f, (size_t)length) == 0 ? sync_now(f, e) : error_set(e, "out of memory");
}

static void close_file(struct file *file)
{
  struct disk_file *f = disk_file(file);
  schedule_cancel(f->disk->schedule, &f->event);
  f->request = nullptr;
  f->is_open = 0;
  free_if_removed(f);
}

/* A node that asks learns of a full disk as it would from a write. */
static uint64_t room(struct file *file)
{
  const struct disk_file *f = disk_file(file);
  update_space(f->disk);
  if (!f->disk->volume.is_full)
    return UINT64_MAX;
  (void)report(f, DISK_APPEND, DISK_FULL);
  return (uint64_t)f->disk->volume.free_blocks * VOLUME_PAGE;
}

static const struct file_vtable vtable = {
  .length = length_of,
  .read = read_at,
  .overwrite = overwrite,
  .append = append,
  .truncate = truncate_file,
  .sync = begin_sync,
  .flush = flush,
  .rename = rename_file,
  .room = room,
  .close = close_file,
};

void disk_init(struct disk *d, struct schedule *schedule, uint64_t seed, int64_t sync_us,
               void (*synced)(void *ctx), void *ctx)
{
  *d = (struct disk){.schedule = schedule, .sync_us = sync_us, .synced = synced, .ctx = ctx};
  d->volume.host = &host;
  rng_init(&d->random, seed, "disk");
}

static void free_file(struct disk_file *f)
{
  volume_free_file(&f->disk->volume, &f->state);
  bytes_free(&f->content);
  free(f);
}

void disk_free(struct disk *d)
{
  volume_reset(&d->volume);
  while (d->files != nullptr) {
    struct disk_file *f = d->files;
    d->files = f->next;
    free_file(f);
  }
}

/* Frees the files that have neither a current nor a durable name. */
static void free_lost(struct disk *d)
{
  struct disk_file **at = &d->files;
  while (*at != nullptr) {
    struct disk_file *f = *at;
    if (f->name[0] == '\0' && f->holds == 0 && !f->is_open) {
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
  if (f != nullptr) {
    if (!f->is_open)
      return f;
    error_set(e, "cannot lock %.*s: it is in use by this node", (int)name.length, name.data);
    return nullptr;
  }
  free_lost(d);
  f = calloc(1, sizeof *f);
  if (f == nullptr) {
    error_set(e, "out of memory");
    return nullptr;
  }
  f->file.vtable = &vtable;
  f->event.run = end_sync;
  f->disk = d;
  if (rename_file(&f->file, name, e) != 0) {
    free(f);
    return nullptr;
  }
  struct disk_file **end = &d->files;
  while (*end != nullptr)
    end = &(*end)->next;
  *end = f;
  return f;
}

struct file *disk_open(struct disk *d, struct slice name, struct error *e)
{
  struct disk_file *f = closed_file(d, name, e);
  if (f == nullptr)
    return nullptr;
  volume_evict(&d->volume, &f->state, 0, INT64_MAX); /* as storage_posix.c asks for */
  f->is_open = 1;
  return &f->file;
}

int disk_list(const struct disk *d, struct bytes *names, struct error *e)
{
  for (const struct disk_file *f = d->files; f != nullptr; f = f->next)
    if (f->name[0] != '\0' && bytes_append(names, f->name, strlen(f->name) + 1) != 0)
      return error_set(e, "out of memory");
  return 0;
}

void disk_remove(struct disk *d, struct slice name)
{
  struct disk_file *f = find(d, name);
  if (f == nullptr)
    return;
  trace(f, (struct disk_step){.call = "remove"});
  set_name(f, SLICE(""), 0);
}

struct crash_losses disk_crash(struct disk *d, int leaves_zeros)
{
  const struct crash_losses lost = crash_logs(&d->volume, &d->random, leaves_zeros);
  free_lost(d);
  return lost;
}

const char *disk_apply_damage(struct disk *d, struct disk_damage damage, const char *pattern)
{
  return damage_apply(&d->volume, damage, pattern);
}

/* -- Access from outside the node */

struct slice disk_content(const struct disk *d, struct slice name)
{
  const struct disk_file *f = find(d, name);
  if (f == nullptr)
    return (struct slice){};
  return f->content.length == 0 ? SLICE("") : bytes_slice(&f->content);
}

int disk_replace(struct disk *d, struct slice name, struct slice content)
{
  struct disk_file *f = closed_file(d, name, nullptr);
  if (f == nullptr || bytes_reserve(&f->content, content.length) != 0 || cut(f, 0) != 0)
    return -1;
  const int result = add_bytes(f, content);
  if (d->volume.repair.file == &f->state)
    d->volume.repair.file = nullptr;
  (void)sync_now(f, nullptr);
  return result;
}

int disk_delete(struct disk *d, struct slice name)
{
  struct disk_file *f = find(d, name);
  if (f != nullptr && f->is_open)
    return -1;
  disk_remove(d, name);
  volume_commit(&d->volume);
  return 0;
}
