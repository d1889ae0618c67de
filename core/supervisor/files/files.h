/* files.h - the handlers of system calls about files, pipes and sockets. calls/calls.h says
 * what a handler returns. */
#ifndef HEARSAY_SUPERVISOR_FILES_FILES_H
#define HEARSAY_SUPERVISOR_FILES_FILES_H

#include "supervisor/calls/calls.h"
#include "supervisor/files/place.h"

/* --- transfer.c: reads and writes --------------------------------------- */

/* 0 for the node's stdout, 1 for its stderr, and -1 for any other file. */
int transfer_stream_of(const struct stat *file);

/* Makes one of these longer, and returns the new bytes. */
char *transfer_extend_output(int stream, size_t count);

long call_read(struct thread *t);
long call_write(struct thread *t);
long call_close(struct thread *t);

/* --- storage.c: the bytes of the node's own files ----------------------- */

/* The handler of a write to a regular file. `copy` is our copy of its descriptor. */
long storage_write(struct thread *t, int copy, const struct stat *file);

/* Prepares a write that we make through such a copy. Returns 0, or -errno. */
int storage_prepare(int copy, off_t at, size_t count);

/* Ends a call that has so written t->moved bytes. It waits for the disk if the file has O_DSYNC. */
long storage_end_write(struct thread *t, int copy);

/* Goes on with a call that waits for the disk, as t->sync_mark says. Its result is t->moved. */
long storage_await_sync(struct thread *t);

/* Sets the size of a file. Returns 0, or -errno. */
int storage_resize(struct content *own, off_t size);

long call_truncate(struct thread *t);
long call_ftruncate(struct thread *t);
long call_fallocate(struct thread *t);
long call_map(struct thread *t);
long call_madvise(struct thread *t);
long call_msync(struct thread *t);
long call_sync(struct thread *t);

/* --- copies.c and locks.c ----------------------------------------------- */

long call_copy(struct thread *t);
long call_flock(struct thread *t);
long call_fcntl(struct thread *t);

/* --- sockets.c ---------------------------------------------------------- */

/* Forgets the sockets of the last start. Their files stay, as after a crash. */
void sockets_reset(void);

/* Returns 0 if the thread's call may write to a socket, or -errno. */
int sockets_check_send(const struct thread *t);

long call_socket(struct thread *t);
long call_bind(struct thread *t);
long call_connect(struct thread *t);
long call_listen(struct thread *t);
long call_accept(struct thread *t);
long call_socket_name(struct thread *t);
long call_socket_option(struct thread *t);

/* --- lookups.c: calls that open files or look at them ------------------- */

long call_open(struct thread *t);
long call_stat(struct thread *t);
long call_statx(struct thread *t);
long call_statfs(struct thread *t);
long call_access(struct thread *t);
long call_readlink(struct thread *t);
long call_chdir(struct thread *t);
long call_getcwd(struct thread *t);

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

int listing_is_empty(const struct thread *t, const struct place *folder);
long call_list(struct thread *t);

#endif
