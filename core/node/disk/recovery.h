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
 * To convert a log of an older format, we write NAME+new, sync it, rename it, sync the new name,
 * and only then remove the segments. The rename is the commit point, so a kill at any moment leaves
 * either the old log or the new log.
 *
 * On opening, a node may find one of these:
 *
 * - Synced bytes are damaged or missing, or the format is newer. It refuses the log, and changes
 *   nothing.
 * - The file is empty. A log never is, so it refuses that too.
 * - An invalid tail follows the synced bytes. It moves the tail to a NAME+cut file, and goes on.
 * - The disk has no room for that tail, or for converting format 3 or 4. It opens the log for
 *   reading. Changes wait in memory, and syncs fail until there is room.
 *
 * If the file is deleted later, the node writes it again. If it is replaced, moved or cut, all syncs
 * fail until the log is opened again. If its
 * folder is renamed, syncs go on, but compaction fails until the folder is back. */
#ifndef HEARSAY_NODE_DISK_RECOVERY_H
#define HEARSAY_NODE_DISK_RECOVERY_H

#include "node/node_data.h"
#include "store/log.h"
#include "store/wal.h"

/* What recovery_open has found. */
struct recovered {
  uint64_t records;       /* the records that were read back */
  uint64_t cut_bytes;     /* the size of the torn tail that was cut off */
  uint64_t dropped_bytes; /* the damaged bytes that a salvage has left out */
  uint64_t unsaved_bytes; /* the size of a torn tail that is not yet saved to NAME+cutN */
  size_t damage_length;   /* the length of an error's text before its advice on salvage */
};

/* Loads or creates the file of `w`, which must not have a file yet. Returns 0, or -1 with `e`
 * filled. It never changes a damaged file. If the disk has no room to save a torn tail, or to
 * convert format 3 or 4, the log opens read-only, and its `obstacle` says why
 * (store/wal_file.h). */
[[nodiscard]] int recovery_open(struct node *n, struct wal *w, struct recovered *found,
                                struct error *e);

/* Tries again to make a read-only log writable. This blocks. */
void recovery_resume(struct node *n, struct wal *w, struct recovered *found);

/* Whether the node has a file of this name. A folder that cannot be read has none. */
bool recovery_has_file(const struct node *n, struct slice name);

/* Appends the names of the node's files, each ending in a zero byte. Returns 0, or -1 if it cannot
 * list the folder or has no memory. */
[[nodiscard]] int recovery_list_files(const struct node *n, struct bytes *names);

/* Appends the key of a log's first record to `key`. It only reads the file. Returns false if the
 * file is no log, has no record or is open, and on out of memory. */
[[nodiscard]] bool recovery_first_key(struct node *n, struct slice name, struct bytes *key);

/* Opens or creates the node's file whose name is `name` followed by the suffix `end`. Returns NULL
 * with `e` filled on failure. */
struct file *recovery_file(struct node *n, struct slice name, const char *end, struct error *e);

#endif
