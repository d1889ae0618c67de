/* files.h - the handlers of system calls about files and pipes. calls/calls.h says
 * what a handler returns. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_FILES_H
#define HEARSAY_SIM_SUPERVISOR_FILES_FILES_H

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/files/place.h"
#include "sim/supervisor/requests/copying.h"
#include "sim/supervisor/requests/transfer.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/turn/turn.h"

/* --- io.c: reads and writes --------------------------------------------- */

/* Returns 0 for the node's stdout, 1 for its stderr, and -1 for any other file. */
[[nodiscard]] int io_stream_of(const struct stat *file);

/* Extends the buffer of stdout (0) or stderr (1) by `count` bytes, and returns their address. */
char *io_extend_output(int stream, size_t count);

long io_read(struct thread *t, const struct transfer *x, const struct descriptor *d);
long io_write(struct thread *t, const struct transfer *x, const struct descriptor *d);
long call_close(struct thread *t);

/* --- storage.c: the bytes of the node's own files ----------------------- */

/* Handles a write to a regular file. */
long storage_write(struct thread *t, const struct transfer *x, const struct descriptor *d);

/* Prepares a write that we make through our copy of a descriptor. Returns how many of the `count`
 * bytes fit on the disk, or -errno. */
long storage_prepare(int copy, off_t at, size_t count);

/* Ends a call that has written t->moved bytes after storage_prepare. The call waits for the disk if
 * the file has O_DSYNC. */
long storage_end_write(struct thread *t, const struct descriptor *d);

/* Returns the number of blocks that are still free while the disk is full. */
int64_t storage_free_blocks(void);

/* Returns 0 if there is room for a new folder, or -ENOSPC. */
int storage_check_folder(const char *path);

/* Sets the size of a file. Returns 0, or -errno. */
int storage_resize(struct content *own, off_t size);

long call_truncate(struct thread *t);
long call_ftruncate(struct thread *t);
long call_fallocate(struct thread *t);
long call_fadvise(struct thread *t);
long call_map(struct thread *t);
long call_madvise(struct thread *t);

/* --- syncs.c ------------------------------------------------------------ */

/* Stores the duration of a sync for this turn, and resumes the hanging syncs whose fault has
 * ended. */
void syncs_begin_turn(const struct turn_head *head);

/* Begins the sync of a descriptor. */
long syncs_begin(struct thread *t, const struct descriptor *d, bool is_data_only);

/* Begins the sync of a range of a file that was just written. */
long syncs_begin_range(struct thread *t, int fd, struct content *own, struct volume_sync range);

/* Continues a call that waits for the sync in t->sync. Returns CALL_PARK until the sync ends, and
 * then t->moved, or -EIO. */
long syncs_await(struct thread *t);

long call_msync(struct thread *t);
long call_sync(struct thread *t);

/* --- copies.c and locks.c ----------------------------------------------- */

/* Runs a call such as sendfile. The thread must be watching the two descriptors of the request, and
 * no others. */
long copies_run(struct thread *t, struct copying *c);

long call_flock(struct thread *t);

/* Handles F_GETLK and F_OFD_GETLK, and reports the lock's holder by its virtual pid. */
long locks_report_holder(struct thread *t, int fd, int command, long lock_at);
/* Handles F_SETLKW and F_OFD_SETLKW, which wait for a lock. */
long locks_wait(struct thread *t, int fd, int command, long lock_at);

/* --- lookups.c: calls that open files or look at them ------------------- */

long call_open(struct thread *t);
long call_stat(struct thread *t);
long call_statx(struct thread *t);
long call_statfs(struct thread *t);
long call_access(struct thread *t);
long call_readlink(struct thread *t);
long call_chdir(struct thread *t);
long call_getcwd(struct thread *t);

/* --- inotify.c ---------------------------------------------------------- */

struct watcher;

long inotify_read(struct thread *t, const struct transfer *x, const struct descriptor *d,
                  struct watcher *w);

long call_inotify_init(struct thread *t);
long call_inotify_add_watch(struct thread *t);
long call_inotify_rm_watch(struct thread *t);

/* --- exec.c ------------------------------------------------------------- */

long call_exec(struct thread *t);

/* --- changes.c: calls that make, remove or rename files ----------------- */

long call_mkdir(struct thread *t);
long call_mknod(struct thread *t);
long call_symlink(struct thread *t);
long call_unlink(struct thread *t);
long call_link(struct thread *t);
long call_rename(struct thread *t);

/* --- attributes.c ------------------------------------------------------- */

long call_chmod(struct thread *t);
long call_chown(struct thread *t);
long call_utimes(struct thread *t);
long call_set_xattr(struct thread *t);
long call_umask(struct thread *t);

/* --- listing.c ---------------------------------------------------------- */

bool listing_is_empty(const struct thread *t, const struct place *folder);
long call_list(struct thread *t);

#endif
