/* tree.h - the node's own files. They lie over the real ones, as in an overlay file system: the
 * program reads real files, and whatever it writes, makes or removes is only here. The files are in
 * our memory. They outlive a kill, but not the run. */
#ifndef HEARSAY_SUPERVISOR_FILES_TREE_H
#define HEARSAY_SUPERVISOR_FILES_TREE_H

#include "disk/volume.h"
#include "supervisor/tracee/node.h"

#include <sys/stat.h>

/* A file, a folder, a symbolic link, a FIFO or a socket. The struct stays until the program ends,
 * since a descriptor may outlive all names. */
struct content {
  struct volume_file file; /* must be first */
  struct content *next;
  int fd; /* a memfd with its bytes or its target, which the program opens through /proc. We close
           * it with the last name, and then it is -1 */
  mode_t mode;
  int links;
  int holds;                 /* names that a power failure may bring back */
  int64_t changed, accessed; /* on the wall clock */
  ino_t inode;               /* that the program sees */
  ino_t real_inode;          /* of the memfd */

  /* The real file or folder whose place it has taken, or zeroes. Real files show through such a
   * folder. */
  dev_t original_device;
  ino_t original_inode;

  int image;                 /* a memfd with an earlier state of a mapped file, or -1 */
  off_t stale_at, stale_end; /* the latest write by a call, which the image does not have yet */
  uint64_t layout;           /* of its mappings: see touched.c */

  int is_log;              /* see usage.h */
  int is_changed_by_input; /* it was written after the program had read its input */
  int written_in, read_in; /* the latest start of the program that did so, from 1; or 0 */
  int kept_since;          /* the start that first wrote its present bytes, or 0 */
};

struct entry {
  struct entry *next;
  struct content *content; /* NULL: removed, even if there is a real file */
  int is_void;             /* a power failure took it, so the real file shows again */
  char *path;              /* absolute, and without links */
};

/* Knows which changes of these files are durable. */
extern struct volume tree_volume;

/* Takes the result of a function that fails only on out of memory, and then ends the run. */
void tree_need(int result);

/* Removes all files. */
void tree_reset(void);

/* Frees the contents without a name. All processes must have ended. */
void tree_sweep(void);

/* The newest entry. The others follow it. */
const struct entry *tree_entries(void);

/* The newest content. The others follow it. */
struct content *tree_contents(void);

/* The entry of a path, or NULL. */
const struct entry *tree_find(const char *path);

/* The content behind a descriptor, from its fstat; NULL if it is not one of ours. */
struct content *tree_content_of(const struct stat *file);

/* The device of the node's own files. */
dev_t tree_device(void);

/* The content that has taken the place of a real file, or NULL. */
struct content *tree_copy_of(const struct stat *real);

/* A path of a content, or NULL. */
const char *tree_path_of(const struct content *c);

/* Makes something empty, without a name. Returns NULL if there are too many files. */
struct content *tree_make(mode_t mode);

/* Closes a content if it has no name. The program's descriptors keep its bytes. */
void tree_close_unnamed(struct content *c);

/* Sets the content of a path. With NULL it removes what is there. */
void tree_put(const char *path, struct content *c);

/* The same for the copy of a real file, whose name is durable already. */
void tree_put_copy(const char *path, struct content *c);

/* Moves what is at a path, and all below it. */
void tree_move(const char *from, const char *to);

/* For `end_name` of the volume's host. */
void tree_end_renaming(struct volume_name *n, int is_durable);

/* Closes the image of a mapped file. */
void tree_forget_image(struct content *c);

/* Notes that a content changes now. */
void tree_touch(struct content *c);

/* The rest of a path below a folder, or NULL if it is not there. */
const char *tree_below(const char *path, const char *folder);

/* Whether a path is that folder, or below it. */
int tree_is_within(const char *path, const char *folder);

/* Whether a path is in memory on a real machine too, so that no fault of the disk strikes it. */
int tree_is_in_memory(const char *path);

#endif
