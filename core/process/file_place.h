/* file_place.h - finds where a file of a real node lies, which is DIR/<node id>/<name>, and makes
 * those folders. Special bytes of the id become %XX.
 *
 * A rename cannot cross disks. So if NAME is a symbolic link, NAME+new lies beside the link's
 * target, and renaming it replaces that target. */
#ifndef HEARSAY_PROCESS_FILE_PLACE_H
#define HEARSAY_PROCESS_FILE_PLACE_H

#include "base/bytes.h"
#include "base/error.h"

#include <limits.h>
#include <sys/stat.h>

struct file_place {
  int folder_fd;        /* the node's folder */
  int target_folder_fd; /* the folder that contains the file, if that is a link's target; else -1 */
  char path[PATH_MAX];
  char named[PATH_MAX];  /* the path in the node's folder with which it was opened */
  char target[PATH_MAX]; /* for NAME+new: the file that NAME links to; else empty */
};

/* Writes the path of a node's folder to `path`, and checks that `name` fits behind it. `folder` is
 * DIR, or NULL if the node has none. Returns the end of that path, or NULL with `e` filled. */
char *file_place_name_folder(char path[PATH_MAX], const char *folder, struct slice node,
                             struct slice name, struct error *e);

/* Fills `p`, and opens or creates the folders. An empty name stands for the node's folder. Returns
 * 0, or -1 with `e` filled. In both cases the caller must call file_place_close. */
[[nodiscard]] int file_place_open(struct file_place *p, const char *folder, struct slice node,
                                  struct slice name, struct error *e);

void file_place_close(struct file_place *p);

/* Finds the log whose data a file NAME+anything gets. Returns whether there is one. */
bool file_place_find_model(const struct file_place *p, struct stat *model);

/* Describes the errno of a folder's failed sync. */
const char *file_place_why_unsynced(int error);

#endif
