/* recovery_fixture.h - opens the log named "log" from files that a test has put on a disk. */
#ifndef HEARSAY_TESTS_RECOVERY_FIXTURE_H
#define HEARSAY_TESTS_RECOVERY_FIXTURE_H

#include "flaky_disk.h"
#include "node/disk/durable.h"
#include "node_fixture.h"

enum { FILES_MOST = 8 };

/* A copy of the files of a disk. All zeroes is an empty one. */
struct files {
  size_t count;
  char names[FILES_MOST][16];
  struct bytes contents[FILES_MOST];
};

/* The content of a file, which is added if it is not there. */
struct bytes *files_get(struct files *f, const char *name);
void files_free(struct files *f);

struct recovery_fixture {
  struct node_fixture node;
  struct flaky_disk disk;
  struct log *log; /* NULL: it is not open */
  struct durable durable;
  struct error e;
};

void recovery_begin(struct recovery_fixture *r);
void recovery_end(struct recovery_fixture *r);

/* Replaces the disk by one that has these files. */
void recovery_put(struct recovery_fixture *r, const struct files *f, uint64_t seed);

/* Returns 0, or -1 with r->e filled. */
int recovery_try(struct recovery_fixture *r);
void recovery_close(struct recovery_fixture *r);

/* Makes a change as a script does, and returns its result. */
int64_t recovery_make(struct log *l, const struct log_record *change);

/* Makes the changes with these numbers: entries, commits and start offsets of two keys. */
struct log_record recovery_change(int number);
void recovery_apply(struct log *l, int from, int to);

/* Whether the open log is what changes 1 to `count` make. */
int recovery_has(const struct recovery_fixture *r, int count);

/* The disk has these files and no others. */
void assert_files(const struct recovery_fixture *r, const struct files *f);

/* Opening fails with an error that contains `why`, and changes nothing. */
void assert_refused(struct recovery_fixture *r, const struct files *f, const char *why);

/* The node has kept these bytes in "log+cut1", and has said so. */
void assert_kept(struct recovery_fixture *r, struct slice tail);

/* Lets the disk die, or fail, at each call of opening these files. The next opening must find
 * changes 1 to `count`, and must leave only "log", cut tails and damaged files. */
void assert_survives_each_step(struct recovery_fixture *r, const struct files *f, int count);

#endif
