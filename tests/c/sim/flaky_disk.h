/* flaky_disk.h - a simulated disk (sim/members/disk.h) that fails, or loses power, at the n-th call. Opens,
 * listings, reads, writes, truncations, syncs, ends of syncs, flushes, renames and removals count.
 */
#ifndef HEARSAY_TESTS_FLAKY_DISK_H
#define HEARSAY_TESTS_FLAKY_DISK_H

#include "fake_platform.h"
#include "sim/members/disk.h"
#include "sim/schedule.h"

enum flaw {
  FLAW_NONE,
  FLAW_KILL,    /* the machine dies at call number `at` */
  FLAW_ONCE,    /* that call fails */
  FLAW_FOR_GOOD /* that call fails, and all later ones of its kind */
};

struct flaky_disk {
  struct schedule schedule;
  struct disk disk;
  enum flaw flaw;
  long at;
  long calls;
  const char *failing; /* the kind of the call that failed, or NULL */
  const char *refused; /* calls of this kind fail too, or NULL */
  uint64_t capacity;   /* in bytes of all files; 0: any number */
  uint64_t reserve;    /* so many of them are not reported as room */
  int open_files;
};

#define FLAKY_SYNC_US 1000

void flaky_open(struct flaky_disk *d, uint64_t seed);
void flaky_close(struct flaky_disk *d);

/* Makes it the disk of this world. */
void flaky_attach(struct flaky_disk *d, struct fake_platform *world);

/* Whether the machine has died. Then the test must close its files and call flaky_crash. */
int flaky_is_dead(const struct flaky_disk *d);

/* The machine starts again, without flaws. All files must be closed. */
void flaky_crash(struct flaky_disk *d);

/* Lets time pass, so that syncs end. */
void flaky_pass(struct flaky_disk *d, int64_t duration_us);

#endif
