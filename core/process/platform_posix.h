/* platform_posix.h - the platform of a real process: clocks, randomness, standard I/O and files. */
#ifndef HEARSAY_PROCESS_PLATFORM_POSIX_H
#define HEARSAY_PROCESS_PLATFORM_POSIX_H

#include "base/error.h"
#include "node/platform.h"
#include "process/stale_replies.h"
#include "process/storage_posix.h"
#include "wire/lines.h"

struct posix {
  int in;
  int out;
  int diagnostics;
  struct bytes output; /* lines that are not written yet */
  size_t written;      /* of the output */
  int out_flags;       /* the flags of `out` to restore; -1: unchanged */
  int64_t now_us;      /* the monotonic clock, read in posix_wait: once a turn */
  int other;           /* one more descriptor for posix_wait, or -1 */
  void (*other_is_readable)(void);
  struct storage storage;
  struct stale_replies stale_replies;
  struct platform_vtable vtable;
};

/* Sets up the platform. The caller keeps the descriptors and the path of the data folder, which may
 * be NULL. Ignores SIGPIPE and SIGXFSZ, so such writes return errors. Makes `out` non-blocking if
 * it is a pipe or socket. */
void posix_init(struct posix *p, int in, int out, int diagnostics, const char *folder);

/* Restores the flags of `out` and frees what is left. */
void posix_free(struct posix *p);

struct platform posix_platform(struct posix *p);

enum posix_event { POSIX_READABLE = 1, POSIX_WRITABLE = 2 };

/* Waits for an event in `want`, the deadline (monotonic microseconds) or the end of a sync. Runs
 * the callbacks of finished syncs. Returns the events that occurred. */
int posix_wait(struct posix *p, int want, int64_t deadline_us);

/* Whether posix_read would return at once. */
int posix_is_readable(const struct posix *p);

enum posix_result { POSIX_OK, POSIX_AGAIN, POSIX_END, POSIX_FAILED };

/* Reads once into the lines. POSIX_END at the end of input; POSIX_FAILED with `e`. */
enum posix_result posix_read(struct posix *p, struct lines *l, struct error *e);

/* Writes what it can of the output. POSIX_AGAIN: some is left; POSIX_END: the reader has
 * gone away; POSIX_FAILED with `e`. */
enum posix_result posix_flush(struct posix *p, struct error *e);

/* Bytes of output that wait to be written. */
static inline size_t posix_pending(const struct posix *p)
{
  return p->output.length - p->written;
}

#endif
