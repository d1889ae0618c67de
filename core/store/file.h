/* file.h - an append-only file, which a platform provides (node/platform.h). Errors name the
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
  /* Appends the whole content to `into`. Returns 0, or -1 with `e` filled. */
  int (*read)(struct file *f, struct bytes *into, struct error *e);

  /* Appends to the file. Until a later sync is done, a crash may keep any part of the bytes.
   * Returns 0; or -1 with `e` filled, and then the file is unchanged. */
  int (*append)(struct file *f, struct slice data, struct error *e);

  /* Shortens the file, and waits until that is durable. Returns 0, or -1 with `e` filled. */
  int (*truncate)(struct file *f, uint64_t length, struct error *e);

  /* Starts to sync the file's content and name. A file has one sync at a time. Returns 0; or -1
   * with `e` filled, and then it never calls `done`. */
  int (*sync)(struct file *f, struct file_sync *request, struct error *e);

  /* Syncs and waits. This blocks the node, so it is only for opening a log. */
  int (*flush)(struct file *f, struct error *e);

  /* Renames the file, and atomically replaces any file of that name. The new name is durable after
   * the next sync. Returns 0, or -1 with `e` filled. */
  int (*rename)(struct file *f, struct slice name, struct error *e);

  /* Keep and return the length that is known to be durable, apart from the content, so that the loss
   * of the file's end shows. A platform may forget it: then it is an earlier one, or 0. */
  void (*note_synced)(struct file *f, uint64_t length);
  uint64_t (*noted_synced)(struct file *f);

  /* Closes and frees the file. A running sync never calls `done`. */
  void (*close)(struct file *f);
};

/* The first member of a platform's file. After a failed sync, only `read` and `close` work. */
struct file {
  const struct file_vtable *vtable;
  const char *path; /* for a command that a person can run; NULL on a simulated disk */
};

#endif
