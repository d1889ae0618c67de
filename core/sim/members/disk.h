/* disk.h - the disk of a script's machine, which outlives the node. Its files are in memory, and a
 * volume (sim/disk/volume.h) decides what is durable. */
#ifndef HEARSAY_SIM_MEMBERS_DISK_H
#define HEARSAY_SIM_MEMBERS_DISK_H

#include "base/bytes.h"
#include "node/platform.h"
#include "sim/disk/crash.h"
#include "sim/disk/disk_trace.h"
#include "sim/schedule.h"

enum { DISK_NAME_BYTES = 255 };

struct disk_file {
  struct file file; /* must be first */
  struct volume_file state;
  struct event event; /* the end of the sync under way */
  struct disk *disk;
  struct disk_file *next;
  char name[DISK_NAME_BYTES + 1]; /* empty: it is replaced or removed */
  int holds;                      /* changes of its name that a crash may undo */
  struct bytes content;
  struct file_sync *request; /* of the sync under way, or NULL */
  struct volume_sync sync;
  int is_hanging;
  int is_open;
};

/* Callers may read `files` and `syncs`, and set `rules`, `report` and `trace`; the rest is private.
 * All zeroes is a valid unused disk. */
struct disk {
  struct volume volume; /* must be first */
  struct schedule *schedule;
  struct rng random;
  int64_t sync_us;
  void (*synced)(void *ctx);
  void *ctx;
  struct disk_file *files;   /* in the order in which they were made */
  uint64_t syncs;            /* that have begun */
  const struct bytes *rules; /* NULL: all calls work */
  void (*report)(void *ctx, enum disk_call call, enum disk_outcome outcome, const char *name);
  void (*trace)(void *ctx, const struct disk_step *step); /* NULL, or hears of each call */
};

/* Each sync takes `sync_us`. Then the disk calls the request's callback, and then `synced`. */
void disk_init(struct disk *d, struct schedule *schedule, uint64_t seed, int64_t sync_us,
               void (*synced)(void *ctx), void *ctx);

/* All files must be closed. */
void disk_free(struct disk *d);

/* As platform.h says. */
struct file *disk_open(struct disk *d, struct slice name, struct error *e);
[[nodiscard]] int disk_list(const struct disk *d, struct bytes *names, struct error *e);
void disk_remove(struct disk *d, struct slice name);

/* Decides which data survive a kill: see crash_logs. All files must be closed. */
struct crash_losses disk_crash(struct disk *d, int leaves_zeros);

/* Lets the syncs go on that no longer hang. */
void disk_release_syncs(struct disk *d);

/* As damage_apply. */
const char *disk_apply_damage(struct disk *d, struct disk_damage damage, const char *pattern);

/* The current content of a file, valid until its next write. NULL data: there is no such file. */
struct slice disk_content(const struct disk *d, struct slice name);

/* Replaces or creates a closed file, durably. Returns 0, or -1 if it is open or on out of
 * memory. */
[[nodiscard]] int disk_replace(struct disk *d, struct slice name, struct slice content);

/* Removes a closed file, durably. Returns 0, or -1 if it is open. */
[[nodiscard]] int disk_delete(struct disk *d, struct slice name);

#endif
