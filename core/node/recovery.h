/* recovery.h - opens the files of a durable log. NAME is the log's name:
 *
 *   NAME           the write-ahead log
 *   NAME+new       a new log, rewrite or conversion. It does not count until it is renamed
 *   NAME+cut1      bytes that were cut off as a torn tail, one file each time. Nothing reads them
 *   NAME+salvage   a damaged log that a person has renamed. Its valid records become NAME
 *   NAME+damaged1  that file afterwards. Nothing reads it
 *   NAME+1, ..     the segments of a log of format 2
 *   NAME+retire    says that the segments may go once NAME has today's format
 *
 * A log of an older format is converted: we write NAME+new, sync it, rename it, sync the name, and
 * only then remove the segments. The rename is the only change that counts, so a kill at any point
 * leaves either the old log or the new one. */
#ifndef HEARSAY_NODE_RECOVERY_H
#define HEARSAY_NODE_RECOVERY_H

#include "node/node_data.h"
#include "store/log.h"
#include "store/wal.h"

/* What opening has found. */
struct recovered {
  uint64_t records;       /* that were read back */
  uint64_t cut_bytes;     /* of a torn tail */
  uint64_t unsaved_bytes; /* of a torn tail that has no file of its own yet */
  size_t damage_length;   /* if an error advises salvage: the length of its text before that */
};

/* Loads or creates the file of `w`, which has none yet. Returns 0, or -1 with `e` filled. Damaged
 * files stay as they are. If there is no room to save a torn tail, or to convert format 3 or 4, the
 * log opens with an obstacle (store/wal_file.h). */
int recovery_open(struct node *n, struct wal *w, struct recovered *found, struct error *e);

/* Tries again to remove the obstacle. This blocks. */
void recovery_resume(struct node *n, struct wal *w, struct recovered *found);

/* Opens or creates the node's file whose name is `name` and then `end`. Returns NULL with `e`
 * filled on failure. */
struct file *recovery_file(struct node *n, struct slice name, const char *end, struct error *e);

#endif
