/* fake_platform.h - the platform of a node under test: a clock that the test sets, random bits that
 * count up, and a record of sent lines and of the log. */
#ifndef HEARSAY_TESTS_FAKE_PLATFORM_H
#define HEARSAY_TESTS_FAKE_PLATFORM_H

#include "node/platform.h"

#include <stdint.h>

#define FAKE_WALL_US INT64_C(1767225600000000) /* the date when its clock shows 0: 2026-01-01 */

struct fake_platform {
  int64_t now_us;
  int64_t turn_us;      /* how long the running turn has taken */
  uint64_t random;      /* returned by the next call */
  uint64_t random_step; /* added after each call */
  struct bytes sent;    /* lines */
  size_t pending_bytes; /* what the platform reports as not written yet */
  struct bytes dests;   /* the receiver of each line, zero-terminated */
  struct bytes log;     /* lines */
  size_t sent_count;

  /* Its files; `open` is NULL if it has none. */
  struct file *(*open)(void *disk, struct slice name, struct error *e);
  int (*list)(void *disk, struct bytes *names, struct error *e);
  int (*remove)(void *disk, struct slice name, struct error *e);
  void *disk;
};

/* The clock starts at a time that is not 0. */
void fake_platform_open(struct fake_platform *f);
void fake_platform_close(struct fake_platform *f);

struct platform fake_platform(struct fake_platform *f);

/* Clears the record of sent lines and the log. */
void fake_platform_forget(struct fake_platform *f);

#endif
