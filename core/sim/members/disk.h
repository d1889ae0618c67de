/* disk.h - the disk of a simulated machine, which outlives the node. A kill keeps all synced bytes
 * and a random prefix of later writes, sometimes with a hole of zeroes. It may also undo an
 * unsynced creation, rename or removal. */
#ifndef HEARSAY_SIM_MEMBERS_DISK_H
#define HEARSAY_SIM_MEMBERS_DISK_H

#include "base/bytes.h"
#include "base/rng.h"
#include "node/platform.h"
#include "sim/schedule.h"
#include "wire/disk_rules.h"

enum { DISK_NAME_BYTES = 255 };

struct disk_file {
  struct file file;   /* must be first */
  struct event event; /* the end of the sync under way */
  struct disk *disk;
  struct disk_file *next;
  char name[DISK_NAME_BYTES + 1];         /* empty: it is replaced or removed */
  char durable_name[DISK_NAME_BYTES + 1]; /* after a crash */
  struct bytes content;
  size_t durable;            /* length of the synced prefix */
  struct bytes ends;         /* of size_t: where each unsynced append ends */
  struct file_sync *request; /* of the sync under way, or NULL */
  size_t wanted;             /* the length that this sync makes durable */
  enum disk_outcome outcome; /* of that sync */
  uint64_t noted;            /* see note_synced in store/file.h */
  int is_open;
};

/* How to repair the latest damage. */
struct disk_repair {
  struct disk_file *file; /* NULL: that is not possible */
  size_t at;
  uint8_t mask;      /* 0: the file was cut */
  struct bytes tail; /* that was cut off */
};

/* Callers may read `files` and `syncs`, and set `rules` with `report`; the rest is private. All
 * zeroes is a valid unused disk. */
struct disk {
  struct schedule *schedule;
  struct rng random;
  int64_t sync_us;
  void (*synced)(void *ctx);
  void *ctx;
  struct disk_file *files;        /* in the order in which they were made */
  uint64_t syncs;                 /* that have begun */
  const struct disk_rules *rules; /* NULL: all calls work */
  void (*report)(void *ctx, enum disk_call call, enum disk_outcome outcome);
  struct disk_repair repair;
};

/* Each sync takes `sync_us`. Then the disk calls the request's callback, and then `synced`. */
void disk_init(struct disk *d, struct schedule *schedule, uint64_t seed, int64_t sync_us,
               void (*synced)(void *ctx), void *ctx);

/* All files must be closed. */
void disk_free(struct disk *d);

/* As platform.h says. */
struct file *disk_open(struct disk *d, struct slice name, struct error *e);
int disk_list(const struct disk *d, struct bytes *names, struct error *e);
void disk_remove(struct disk *d, struct slice name);

/* Decides which data survive a kill. All files must be closed. Returns the number of appends
 * that did not survive whole, and of names that were undone. */
size_t disk_crash(struct disk *d);

/* Before a crash: turns the end of each file's unsynced bytes into zeros, which then survive. Returns
 * the number of these files. */
size_t disk_zero_tails(struct disk *d);

/* Lets the syncs go on that hang. */
void disk_release_syncs(struct disk *d);

/* Returns the name of the file that it has changed, or NULL. */
const char *disk_apply_damage(struct disk *d, struct disk_damage damage);

/* The current content of a file, valid until its next write. NULL data: there is no such file. */
struct slice disk_content(const struct disk *d, struct slice name);

/* Replaces or creates a closed file, durably. Returns 0, or -1 if it is open or on out of
 * memory. */
int disk_replace(struct disk *d, struct slice name, struct slice content);

/* Removes a closed file, durably. Returns 0, or -1 if it is open. */
int disk_delete(struct disk *d, struct slice name);

#endif
