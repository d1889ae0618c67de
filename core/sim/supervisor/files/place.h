/* place.h - resolves the paths of a program, over its own files (tree.h) and the real ones. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_PLACE_H
#define HEARSAY_SIM_SUPERVISOR_FILES_PLACE_H

#include "sim/supervisor/files/tree.h"

#include <limits.h>

struct place {
  char path[PATH_MAX]; /* absolute and without links; empty for the root */
  mode_t mode;         /* 0: nothing is there */
  struct content *own; /* NULL unless it is one of the node's own files */
  bool is_diverted;    /* the kernel would not find this file by the program's path */
  bool has_slash;      /* the program's path ends with a slash, so it must name a folder */
};

/* Resolves the path at an address, from the folder `at` (or AT_FDCWD). `flags` may have
 * AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH. Returns 0, also if only the last name is missing, or
 * -errno. */
int place_find(const struct thread *t, long at, long address, long flags, struct place *p);

/* Like place_find, but for a path in the supervisor's memory. */
int place_resolve(const struct thread *t, long at, const char *path, long flags, struct place *p);

/* As place_find, but a missing last name is -ENOENT. */
int place_need(const struct thread *t, long at, long address, long flags, struct place *p);

/* Finds the place of a descriptor. The place of a pipe or a removed file is its link in /proc.
 * Returns 0, or -errno. */
int place_of_fd(const struct thread *t, long fd, struct place *p);

/* Writes a path by which we and the program can open the place. Returns `to`. */
char *place_real_path(const struct thread *t, const struct place *p, char to[PATH_MAX]);

/* Reads the target of a link, without a zero at its end. Returns its length, or -errno. */
long place_read_link(const struct thread *t, const struct place *p, char to[PATH_MAX]);

/* Returns whether a real file is hidden, because it differs from run to run. */
bool place_is_hidden(const struct thread *t, const char *path);

/* Returns whether the place is in /proc, /sys or /dev, where a program cannot make files. */
bool place_is_special(const struct place *p);

/* Returns whether the place is a folder without real files. */
bool place_is_all_own(const struct place *p);

/* Tells the simulator that the run depends on the code at a place, if that is a real file. */
void place_note_program(const struct place *p);

/* Returns 0 if the program may create or remove the name at a place, or else -EACCES. Any real
 * folder allows this, since the program changes only its own view of the folder. */
int place_check_folder(const struct place *p);

/* Creates an empty file of the type in `mode` at a place. Returns 0, or -errno. */
int place_make(const struct thread *t, struct place *p, mode_t mode);

/* Like place_make, but for a file that the program creates: it also checks the folder's
 * permissions, and reports the event to inotify. */
int place_create(const struct thread *t, struct place *p, mode_t mode);

/* Makes a real file, folder or link the node's own, with a copy of its bytes unless `is_emptied`.
 * Returns 0, or -errno. */
int place_own(const struct thread *t, struct place *p, bool is_emptied);

#endif
