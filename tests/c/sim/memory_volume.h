/* memory_volume.h - a host for sim/disk/volume.h, with a few small files. Each has one possible
 * name. */
#ifndef HEARSAY_TESTS_MEMORY_VOLUME_H
#define HEARSAY_TESTS_MEMORY_VOLUME_H

#include "sim/disk/crash.h"

enum { MEMORY_FILES = 3, MEMORY_FILE_BYTES = 8 * VOLUME_PAGE };

struct memory_file {
  struct volume_file state; /* must be first */
  const char *path;
  int has_name;
  unsigned errors[2]; /* of two open files */
  int64_t size;
  char bytes[MEMORY_FILE_BYTES];
};

struct memory_volume {
  struct volume volume; /* must be first */
  struct memory_file files[MEMORY_FILES];
};

/* The files are called a, b and c. They are empty, and their names are durable. */
void memory_begin(struct memory_volume *m);
void memory_end(struct memory_volume *m);

/* These change a file, and announce that. */
void memory_write(struct memory_volume *m, int file, int64_t at, int64_t count, char letter);
void memory_resize(struct memory_volume *m, int file, int64_t size);
void memory_name(struct memory_volume *m, int file, int has_name);

/* Syncs all of a file through its first open file. Returns as volume_end_sync. */
int memory_sync(struct memory_volume *m, int file, enum volume_scope scope, int fails);

/* The first byte of each page, with a dot for zero. It is valid until the next call. */
const char *memory_pages(const struct memory_volume *m, int file);

#endif
