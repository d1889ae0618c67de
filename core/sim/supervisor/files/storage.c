/* Calls that change the bytes of the node's own files. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/drive.h"
#include "sim/supervisor/files/mapped.h"
#include "sim/supervisor/files/open_files.h"
#include "sim/supervisor/files/place.h"
#include "sim/supervisor/files/rules.h"
#include "sim/supervisor/files/touched.h"
#include "sim/supervisor/files/usage.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

enum { MAX_FILE_BYTES = 1 << 30, BLOCK_BYTES = 512 }; /* holes do not count */
#define MAX_OFFSET (INT64_MAX / 2)

/* Returns the node's own file behind our copy of a descriptor, or NULL if there is none or the
 * descriptor is read-only. */
static struct content *writable(int copy, struct stat *file)
{
  if (fstat(copy, file) != 0 || (fcntl(copy, F_GETFL) & O_ACCMODE) == O_RDONLY)
    return nullptr;
  return tree_content_of(file);
}

static void note_change(struct content *own)
{
  tree_touch(own);
  watches_note_content(own, IN_MODIFY);
}

/* --- space -------------------------------------------------------------- */

int64_t storage_free_blocks(void)
{
  open_files_free_removed();
  return tree_volume.free_blocks;
}

int storage_check_folder(const char *path)
{
  if (!tree_volume.is_full || tree_is_in_memory(path) || storage_free_blocks() > 0)
    return 0;
  rules_report(path, DISK_APPEND, DISK_FULL);
  return -ENOSPC;
}

/* Returns how many bytes of a range there is room for. */
static off_t find_room(struct content *own, off_t at, off_t count)
{
  if (volume_room(&tree_volume, &own->file, at, count) < count)
    open_files_free_removed();
  return volume_room(&tree_volume, &own->file, at, count);
}

static void report_full(const struct content *own)
{
  rules_report(rules_path_of(own), DISK_APPEND, DISK_FULL);
}

/* --- mappings ----------------------------------------------------------- */

/* The filter stops only for a shared mapping. We do not see mprotect, so a mapping counts as written
 * if its descriptor may write. */
long call_map(struct thread *t)
{
  struct stat file;
  const int copy = t->args[3] & MAP_ANONYMOUS ? -1 : descriptors_watch(t, (int)t->args[4], 0);
  struct content *own = copy >= 0 && fstat(copy, &file) == 0 ? tree_content_of(&file) : nullptr;
  if (own == nullptr)
    return CALL_KERNEL;
  usage_note_read(own);
  if (writable(copy, &file) != nullptr) {
    usage_note_write(own);
    mapped_begin(own);
  }
  return CALL_KERNEL;
}

/* The filter stops only for advice that removes pages from the page tables. */
long call_madvise(struct thread *t)
{
  (void)t;
  for (struct content *c = tree_contents(); c != nullptr; c = c->next)
    touched_forget(c);
  return CALL_KERNEL;
}

/* The filter stops only for POSIX_FADV_DONTNEED. */
long call_fadvise(struct thread *t)
{
  struct stat file;
  const off_t at = t->args[1], count = t->args[2];
  const int copy = tree_volume.failures > 0 ? descriptors_watch(t, (int)t->args[0], 0) : -1;
  struct content *own = copy >= 0 && fstat(copy, &file) == 0 ? tree_content_of(&file) : nullptr;
  if (own != nullptr && at >= 0 && count >= 0)
    drive_evict(own, at, count == 0 || count >= file.st_size - at ? INT64_MAX : at + count);
  return CALL_KERNEL;
}

/* --- writes ------------------------------------------------------------- */

static void trace_write(const struct content *own, off_t at, off_t count, enum disk_outcome outcome)
{
  rules_trace(own,
              (struct disk_step){.call = "write", .outcome = outcome, .at = at, .bytes = count});
}

/* Applies the disk's faults to a write, and records the write in the volume. Returns how many of
 * the bytes fit, or -errno. */
static long prepare_write(struct content *own, const struct stat *file, off_t at, size_t count)
{
  if ((size_t)file->st_blocks * BLOCK_BYTES + count > MAX_FILE_BYTES)
    return notes_refuse(ENOSPC, "called write for more than %d GiB in one file",
                        MAX_FILE_BYTES >> 30);
  if (at < 0 || at > MAX_OFFSET)
    return at < 0 ? -EINVAL : -EFBIG;
  const int grows = at + (off_t)count > file->st_size;
  if (rules_begin_call(own, grows ? DISK_APPEND : DISK_OVERWRITE) == DISK_FAILS) {
    trace_write(own, at, (off_t)count, DISK_FAILS);
    return -EIO;
  }
  off_t room = find_room(own, at, (off_t)count);
  if (room < (off_t)count)
    room = volume_retry_write(&tree_volume, &own->file, file->st_size, at, (off_t)count);
  if (room < (off_t)count)
    report_full(own);
  if (room == 0) {
    trace_write(own, at, (off_t)count, DISK_FULL);
    return -ENOSPC;
  }
  trace_write(own, at, room, DISK_WORKS);
  usage_note_write(own);
  mapped_prepare_write(own, at, at + room);
  tree_need(volume_write(&tree_volume, &own->file, file->st_size, at, room));
  note_change(own);
  return room;
}

long storage_prepare(int copy, off_t at, size_t count)
{
  struct stat file;
  struct content *own = writable(copy, &file);
  return own != nullptr && count > 0 ? prepare_write(own, &file, at, count) : (long)count;
}

long storage_end_write(struct thread *t, const struct descriptor *d)
{
  struct stat file;
  const int flags = fcntl(d->copy, F_GETFL);
  if (!(flags & O_DSYNC) || writable(d->copy, &file) == nullptr)
    return (long)t->moved;
  return syncs_begin(t, d, (flags & O_SYNC) != O_SYNC);
}

/* Writes only the first bytes of a transfer. */
static long write_part(const struct thread *t, const struct transfer *x, int copy, size_t count)
{
  struct bytes all = {};
  long result = buffers_gather(t, &x->buffers, node_extend(&all, x->buffers.total));
  const struct iovec part = {all.data, count};
  if (result == 0 && (result = pwritev2(copy, &part, 1, x->offset, x->file_flags & RWF_APPEND)) < 0)
    result = -errno;
  bytes_free(&all);
  return result;
}

long storage_write(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  struct content *own = tree_content_of(&d->file);
  const int flags = fcntl(d->copy, F_GETFL);
  if (own == nullptr || (flags & O_ACCMODE) == O_RDONLY || x->buffers.total == 0)
    return CALL_KERNEL;
  off_t at = x->offset;
  if (flags & O_APPEND || x->file_flags & RWF_APPEND)
    at = d->file.st_size;
  else if (at == TRANSFER_AT_POSITION)
    at = lseek(d->copy, 0, SEEK_CUR);
  const long room = prepare_write(own, &d->file, at, x->buffers.total);
  if (room < 0)
    return room;
  long written =
    (size_t)room < x->buffers.total ? write_part(t, x, d->copy, (size_t)room) : CALL_KERNEL;
  if (!(flags & O_DSYNC || x->file_flags & (RWF_DSYNC | RWF_SYNC)))
    return written;
  written = transfer_complete(t, x, written);
  if (written < 0)
    return written;
  t->moved = (size_t)written;
  const bool is_whole = (flags & O_SYNC) == O_SYNC || x->file_flags & RWF_SYNC;
  const struct volume_sync range = {
    .scope = is_whole ? VOLUME_FILE : VOLUME_DATA, .at = at, .end = at + written};
  return syncs_begin_range(t, d->fd, own, range);
}

/* --- sizes -------------------------------------------------------------- */

int storage_resize(struct content *own, off_t size)
{
  if (size < 0)
    return -EINVAL;
  if (size == 0)
    usage_note_emptied(own);
  const off_t old_size = lseek(own->fd, 0, SEEK_END);
  if (size < old_size)
    (void)rules_begin_call(own, DISK_TRUNCATE);
  if (size != old_size)
    rules_trace(own, (struct disk_step){.call = "resize", .bytes = size});
  mapped_prepare_resize(own, old_size, size);
  tree_need(volume_resize(&tree_volume, &own->file, old_size, size));
  note_change(own);
  return ftruncate(own->fd, size) == 0 ? 0 : -errno;
}

long call_truncate(struct thread *t)
{
  struct place p;
  int error = t->args[1] < 0 ? -EINVAL : place_need(t, AT_FDCWD, t->args[0], 0, &p);
  if (error == 0 && !S_ISREG(p.mode))
    return S_ISDIR(p.mode) ? -EISDIR : -EINVAL;
  if (error == 0)
    error = place_own(t, &p, t->args[1] == 0);
  return error != 0 ? error : storage_resize(p.own, t->args[1]);
}

long call_ftruncate(struct thread *t)
{
  struct stat file;
  struct content *own = writable(descriptors_watch(t, (int)t->args[0], 0), &file);
  if (own != nullptr && own->fd >= 0)
    return storage_resize(own, t->args[1]);
  if (own != nullptr && t->args[1] >= 0)
    tree_need(volume_resize(&tree_volume, &own->file, file.st_size, t->args[1]));
  return CALL_KERNEL;
}

/* Reserves blocks for fallocate. They take no memory. If the disk fills up, the file keeps the
 * blocks that it got, as on ext4. */
static int reserve(struct content *own, int copy, off_t at, off_t count, off_t size)
{
  if (at + count > size && rules_begin_call(own, DISK_APPEND) == DISK_FAILS)
    return -EIO;
  const off_t room = find_room(own, at, count);
  int error = 0;
  if (room < count)
    report_full(own);
  tree_need(volume_reserve(&tree_volume, &own->file, at, room));
  if (room > 0 && at + room > size && own->fd >= 0)
    error = storage_resize(own, at + room);
  else if (room > 0 && at + room > size && ftruncate(copy, at + room) != 0)
    error = -errno;
  return error == 0 && room < count ? -ENOSPC : error;
}

long call_fallocate(struct thread *t)
{
  struct stat file;
  const int mode = (int)t->args[1], copy = descriptors_watch(t, (int)t->args[0], 0);
  const off_t at = t->args[2], count = t->args[3];
  struct content *own = writable(copy, &file);
  if (own == nullptr || at < 0 || count <= 0)
    return CALL_KERNEL;
  if (count > MAX_OFFSET - at)
    return -EFBIG;
  if (mode == 0 || mode == FALLOC_FL_KEEP_SIZE)
    return reserve(own, copy, at, count, mode == 0 ? file.st_size : INT64_MAX);
  if (mode == (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)) {
    mapped_prepare_write(own, at, at + count);
    tree_need(volume_punch(&tree_volume, &own->file, file.st_size, at, count));
  }
  note_change(own);
  /* The kernel punches holes; it rejects other modes, as many file systems do. */
  return CALL_KERNEL;
}
