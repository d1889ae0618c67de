/* file.h - the file of a log, which a platform provides (node/platform.h). Errors name the
 * file. */
#ifndef HEARSAY_STORE_FILE_H
#define HEARSAY_STORE_FILE_H

#include "base/bytes.h"
#include "base/error.h"

#include <stdint.h>

struct file;

/* A request for a sync. It must stay valid until `done` is called or the file is closed. */
struct file_sync {
  /* Called once, between two turns of the node. `why` is NULL, or says what went wrong. It may
   * begin the next sync. */
  void (*done)(struct file_sync *self, const char *why);
};

struct file_vtable {
  /* The position of the next append. */
  uint64_t (*length)(struct file *f);

  /* Reads exactly `count` bytes. Returns 0, or -1 with `e` filled. */
  int (*read)(struct file *f, uint64_t at, char *into, size_t count, struct error *e);

  /* Replaces a few bytes of the header. Until a later sync is done, a crash may undo that. Returns
   * 0, or -1 with `e` filled. */
  int (*overwrite)(struct file *f, uint64_t at, struct slice data, struct error *e);

  /* Appends to the file. Until a later sync is done, a crash may keep any part of the bytes.
   * Returns 0; or -1 with `e` filled, and then the file is unchanged. */
  int (*append)(struct file *f, struct slice data, struct error *e);

  /* Shortens the file, and waits until that is durable. Returns 0, or -1 with `e` filled. */
  int (*truncate)(struct file *f, uint64_t length, struct error *e);

  /* Starts to sync the file's content and name. A file has one sync at a time. Returns 0; or -1
   * with `e` filled, and then it never calls `done`. */
  int (*sync)(struct file *f, struct file_sync *request, struct error *e);

  /* Syncs and waits. This blocks the node, so it is only for opening and closing a log. */
  int (*flush)(struct file *f, struct error *e);

  /* Renames the file, and atomically replaces any file of that name. The new name is durable after
   * the next sync. Returns 0, or -1 with `e` filled. */
  int (*rename)(struct file *f, struct slice name, struct error *e);

  /* Tries to extend the file by zeros that take no space. Appends overwrite them. Closing removes the
   * rest; after a crash they count as content. NULL where no other program sees the file. */
  void (*pad)(struct file *f, uint64_t length);

  /* Returns 0; or -1 with `e` filled if another program has deleted, replaced or cut the file. That
   * counts as a failed sync, and each sync checks it too. Returns 1 with `e` filled if the file is
   * intact, but its path does not lead to it now. NULL where no other program sees the file. */
  int (*verify)(struct file *f, struct error *e);

  /* The free bytes of the file's disk, or UINT64_MAX if they are unknown. May be NULL. */
  uint64_t (*room)(struct file *f);

  /* Announces a read. A file that has this function reads a few bytes without a system call. May be
   * NULL. */
  void (*prefetch)(struct file *f, uint64_t at, size_t count);

  /* The synced length that a log of format 4 has in an extended attribute, or 0. May be NULL. */
  uint64_t (*noted_synced)(struct file *f);

  /* Closes and frees the file. A running sync never calls `done`. */
  void (*close)(struct file *f);
};

/* The first member of a platform's file. After a failed sync, only `read` and `close` work. */
struct file {
  const struct file_vtable *vtable;
  const char *path;   /* for a command that a person can run; NULL on a simulated disk */
  bool is_deleted;    /* `verify` has found it without a name. It can still be read */
  size_t cache_bytes; /* how many of its newest bytes are worth a copy in memory */
};

#endif
