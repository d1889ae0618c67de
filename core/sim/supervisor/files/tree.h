/* tree.h - the node's own files. They lie over the real ones, as in an overlay file system: the
 * program reads real files, and whatever it writes, makes or removes is only here. The files are in
 * our memory. They outlive a kill, but not the run. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_TREE_H
#define HEARSAY_SIM_SUPERVISOR_FILES_TREE_H

#include "sim/disk/volume.h"
#include "sim/supervisor/tracee/node.h"

#include <sys/stat.h>

/* A file, a folder, a symbolic link, a FIFO or a socket. The struct stays until the program ends,
 * since a descriptor may outlive all names. */
struct content {
  struct volume_file file; /* must be first */
  struct content *next;
  /* A memfd with the file's bytes or the link's target, which the program opens through /proc. We
   * close it when the last name is gone, and then it is -1. */
  int fd;
  mode_t mode;
  int links;
  int holds;                 /* names that a power failure may bring back */
  int64_t changed, accessed; /* on the wall clock */
  ino_t inode;               /* the inode number that the program sees */
  ino_t real_inode;          /* of the memfd */

  /* The real file or folder that this content replaces, or zeros. A folder that replaces a real
   * folder still shows the real files in it. */
  dev_t original_device;
  ino_t original_inode;

  int image;                 /* a memfd with an earlier state of a mapped file, or -1 */
  off_t stale_at, stale_end; /* the latest write by a call, which the image does not have yet */
  uint64_t layout;           /* a hash of its mappings: see touched.c */

  bool is_log;              /* see usage.h */
  bool is_changed_by_input; /* it was written after the program had read its input */
  /* The number of the latest start that wrote, or read, this file (from 1); or 0. */
  int written_in, read_in;
  int kept_since; /* the start that first wrote its present bytes, or 0 */
};

struct entry {
  struct entry *next;
  struct content *content; /* NULL: removed, even if there is a real file */
  bool is_void; /* the entry is ignored, as after a power failure, so the real file shows */
  char *path;   /* absolute, and without links */
};

/* The volume that tracks which changes of these files are durable. */
extern struct volume tree_volume;

/* Ends the run with "ran out of memory" unless `result` is 0. Use it for functions that can fail
 * only for that reason. */
void tree_need(int result);

/* Removes all files. */
void tree_reset(void);

/* Frees the contents without a name. All processes must have ended. */
void tree_sweep(void);

/* Returns the list of all entries, newest first. */
const struct entry *tree_entries(void);

/* Returns the list of all contents, newest first. */
struct content *tree_contents(void);

/* Returns the entry of a path, or NULL. */
const struct entry *tree_find(const char *path);

/* Returns the content behind a descriptor, from its fstat; NULL if it is not one of ours. */
struct content *tree_content_of(const struct stat *file);

/* Returns the device of the node's own files. */
dev_t tree_device(void);

/* Returns the content that has taken the place of a real file, or NULL. */
struct content *tree_copy_of(const struct stat *real);

/* Returns a path of a content, or NULL if it has no name. */
const char *tree_path_of(const struct content *c);

/* Creates an empty content without a name. Returns NULL if there are too many files. */
struct content *tree_make(mode_t mode);

/* Closes a content if it has no name. The program's descriptors keep its bytes. */
void tree_close_unnamed(struct content *c);

/* Sets the content of a path. With NULL it removes what is there. */
void tree_put(const char *path, struct content *c);

/* Like tree_put, but for the copy of a real file, whose name is already durable. */
void tree_put_copy(const char *path, struct content *c);

/* Moves what is at a path, and all below it. */
void tree_move(const char *from, const char *to);

/* Implements `end_name` of struct volume_host: keeps a change of a name if it is durable, and
 * otherwise undoes it. */
void tree_end_renaming(struct volume_name *n, bool is_durable);

/* Closes the image of a mapped file. */
void tree_forget_image(struct content *c);

/* Sets the modification time of a content to now. */
void tree_touch(struct content *c);

/* Returns the rest of a path below a folder, or NULL if it is not there. */
const char *tree_below(const char *path, const char *folder);

/* Returns whether a path is that folder, or below it. */
bool tree_is_within(const char *path, const char *folder);

/* Returns whether a path is in memory on a real machine too (/dev/shm), so that disk faults do not
 * affect it. */
bool tree_is_in_memory(const char *path);

#endif
