/* Calls that open files or look at them. Most need no help from the kernel in the program. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/fifos.h"
#include "sim/supervisor/files/inodes.h"
#include "sim/supervisor/files/proc.h"
#include "sim/supervisor/files/usage.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/requests/path.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* --- open --------------------------------------------------------------- */

/* Returns whether the program may open this real file directly. Real devices, pipes and sockets
 * lead out of the node, but /dev/null, zero, full and random do not. */
static bool is_harmless(const struct thread *t, const struct place *p, bool is_writing)
{
  struct stat file;
  const struct proc_path in_proc = proc_split(t, p->path);
  if (in_proc.owner != nullptr &&
      (tree_below(in_proc.rest, "/fd") != nullptr || strcmp(in_proc.rest, "/comm") == 0))
    return true;
  if (!S_ISCHR(p->mode))
    return !is_writing && (S_ISREG(p->mode) || S_ISDIR(p->mode));
  return stat(p->path, &file) == 0 && major(file.st_rdev) == 1 && minor(file.st_rdev) >= 3 &&
         minor(file.st_rdev) <= 9 && minor(file.st_rdev) != 4;
}

/* Checks `wanted`, a combination of R_OK, W_OK and X_OK, against the owner's bits of a mode, since
 * the program owns the node's files. Returns 0, or -EACCES. */
static int check_access(mode_t mode, int wanted)
{
  const int allowed = (int)(mode >> 6 & 7);
  if (geteuid() == 0)
    return wanted & X_OK && !S_ISDIR(mode) && !(mode & 0111) ? -EACCES : 0;
  return wanted & ~allowed ? -EACCES : 0;
}

static int prepare_own(const struct place *p, int flags, bool is_writing)
{
  const bool is_reading = (flags & O_ACCMODE) != O_WRONLY;
  if (S_ISSOCK(p->mode))
    return -ENXIO;
  const int error = check_access(p->mode, (is_reading ? R_OK : 0) | (is_writing ? W_OK : 0));
  return error == 0 && flags & O_TRUNC && S_ISREG(p->mode) ? storage_resize(p->own, 0) : error;
}

/* Checks an open, and makes the file the node's own if the program may write to it. */
static int prepare(const struct thread *t, struct place *p, int flags, mode_t mode)
{
  const bool is_writing = (flags & (O_WRONLY | O_RDWR | O_TRUNC)) != 0;
  if (p->mode == 0)
    return flags & O_CREAT ? place_create(t, p, S_IFREG | mode) : -ENOENT;
  if (flags & O_CREAT && flags & O_EXCL)
    return -EEXIST;
  if (flags & O_DIRECTORY && !S_ISDIR(p->mode))
    return -ENOTDIR;
  if (flags & O_PATH)
    return 0;
  if (S_ISLNK(p->mode))
    return -ELOOP;
  if (S_ISDIR(p->mode) && (is_writing || flags & O_CREAT))
    return -EISDIR;
  if (p->own != nullptr)
    return prepare_own(p, flags, is_writing);
  if (is_harmless(t, p, is_writing))
    return 0;
  if (!S_ISREG(p->mode) || place_is_special(p))
    return notes_refuse(EACCES, "called open for %s, outside this node", p->path);
  return place_own(t, p, flags & O_TRUNC) != 0 ? -EACCES : 0;
}

/* Lets the program open a file that we have open. */
static long open_ours(struct thread *t, int fd, int flags)
{
  char path[64];
  (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)getpid(), fd);
  flags &= ~(O_CREAT | O_EXCL | O_TRUNC | O_NOFOLLOW | O_TMPFILE | O_DIRECT);
  return inject_call(t, SYS_openat, (long[6]){AT_FDCWD, shared_pages_lend(path), flags});
}

static long open_unnamed(struct thread *t, const struct place *folder, int flags, mode_t mode)
{
  if (!S_ISDIR(folder->mode))
    return folder->mode == 0 ? -ENOENT : -ENOTDIR;
  if ((flags & O_ACCMODE) == O_RDONLY)
    return -EINVAL;
  struct content *own = tree_make(S_IFREG | mode);
  if (own == nullptr)
    return -ENOSPC;
  const long fd = open_ours(t, own->fd, flags);
  tree_close_unnamed(own);
  return fd;
}

static bool is_library(const char *path)
{
  return fnmatch("*.so", path, 0) == 0 || fnmatch("*.so.[0-9]*", path, 0) == 0 ||
         fnmatch("*.jar", path, 0) == 0;
}

static long open_real(struct thread *t, const struct place *p, int flags)
{
  char real[PATH_MAX];
  const int made_up = proc_make_up(t, p->path);
  if (made_up >= 0) {
    const long fd = open_ours(t, made_up, flags);
    (void)close(made_up);
    return fd;
  }
  if (is_library(p->path))
    place_note_program(p);
  if (!p->is_diverted)
    return CALL_KERNEL;
  const long path = shared_pages_lend(place_real_path(t, p, real));
  return inject_call(t, SYS_openat, (long[6]){AT_FDCWD, path, flags & ~(O_CREAT | O_EXCL)});
}

/* Reports an open to usage.h. Creating a file counts as a write, since its mere existence can
 * signal something to another node. O_RDWR does not count as looking for a file, since loggers open
 * their files that way. */
static void note_open(const struct place *p, int flags)
{
  const bool is_read = p->own != nullptr && S_ISREG(p->mode) && (flags & O_ACCMODE) == O_RDONLY;
  if (p->mode == 0 && flags & O_CREAT)
    usage_note(TURN_NOTE_WROTE, p->path);
  if (p->own != nullptr && S_ISREG(p->mode))
    usage_note_open(p->own, flags);
  if (is_read || (p->mode == 0 && (!(flags & O_CREAT) || flags & O_EXCL)))
    usage_note(TURN_NOTE_SOUGHT, p->path);
}

long call_open(struct thread *t)
{
  struct place p;
  const int flags = (int)t->args[2];
  const mode_t mode = (mode_t)t->args[3] & 07777 & ~t->process->umask;
  const int stays = flags & O_NOFOLLOW || (flags & O_CREAT && flags & O_EXCL);
  if (t->fifo != nullptr)
    return fifos_open(t, t->fifo, flags);
  int error = place_find(t, t->args[0], t->args[1], stays ? AT_SYMLINK_NOFOLLOW : 0, &p);
  if (error == 0 && (flags & O_TMPFILE) == O_TMPFILE)
    return open_unnamed(t, &p, flags, mode);
  if (error == 0) {
    note_open(&p, flags);
    error = prepare(t, &p, flags, mode);
  }
  if (error != 0)
    return error == -ENOENT && proc_is_hidden(t, p.path) ? proc_refuse(t, p.path) : error;
  if (!(flags & O_PATH))
    watches_note_open(p.path, p.mode, p.own);
  if (p.own != nullptr && S_ISFIFO(p.mode) && !(flags & O_PATH))
    return fifos_open(t, p.own, flags);
  return p.own != nullptr ? open_ours(t, p.own->fd, flags) : open_real(t, &p, flags);
}

/* --- stat --------------------------------------------------------------- */

static struct timespec timespec_of(int64_t ns)
{
  const int64_t rest = (ns % SECOND + SECOND) % SECOND;
  return (struct timespec){(ns - rest) / SECOND, rest};
}

/* Replaces the fields of a stat that would differ from run to run. A real file keeps its
 * modification time, which programs use to tell whether a cache is fresh. */
static void settle(struct stat *file, bool is_special)
{
  const struct content *own =
    S_ISFIFO(file->st_mode) ? fifos_content_of(file) : tree_content_of(file);
  if (own != nullptr) {
    file->st_dev = tree_device();
    file->st_mode = own->mode;
    file->st_ino = own->inode;
    file->st_nlink = (nlink_t)own->links;
    file->st_mtim = timespec_of(own->changed);
  } else if (!S_ISREG(file->st_mode) || file->st_nlink == 0 || is_special) {
    file->st_mtim = (struct timespec){};
  }
  if (own != nullptr && own->original_inode != 0) { /* a copy keeps the identity of the real file */
    file->st_dev = own->original_device;
    file->st_ino = own->original_inode;
  }
  if (own == nullptr && (S_ISSOCK(file->st_mode) || S_ISFIFO(file->st_mode)))
    file->st_ino = inodes_translate(file->st_ino);
  if (own != nullptr)
    file->st_blksize = VOLUME_PAGE; /* a memfd would report the machine's page size */
  if (own != nullptr && node.is_server) {
    file->st_uid = node_user();
    file->st_gid = node_group();
  }
  if (S_ISDIR(file->st_mode)) {
    file->st_size = 4096;
    file->st_nlink = 1; /* unknown */
  }
  file->st_blocks = (file->st_size + 511) / 512;
  file->st_ctim = file->st_mtim;
  file->st_atim = own != nullptr ? timespec_of(own->accessed) : file->st_mtim;
}

static int stat_fd(struct thread *t, long fd, struct stat *file)
{
  const int copy = descriptors_watch(t, (int)fd, 0);
  if (copy < 0 || fstat(copy, file) != 0)
    return -EBADF;
  settle(file, false);
  return 0;
}

/* Like place_need, but also reports a missing file to the simulator. */
static int ask_for(const struct thread *t, const struct path_request *r, struct place *p)
{
  const int error = place_find(t, r->fd, r->path_at, r->flags, p);
  if (error != 0 || p->mode != 0)
    return error;
  usage_note(TURN_NOTE_SOUGHT, p->path);
  return -ENOENT;
}

static int stat_path(struct thread *t, const struct path_request *r, struct stat *file)
{
  struct place p;
  char real[PATH_MAX];
  if (r->flags & AT_EMPTY_PATH && r->fd != AT_FDCWD &&
      (r->path_at == 0 || (tracee_peek(t, r->path_at, real, 1) == 0 && real[0] == '\0')))
    return stat_fd(t, r->fd, file);
  const int error = ask_for(t, r, &p);
  if (error != 0)
    return error;
  const bool is_link = S_ISLNK(p.mode) && p.own == nullptr;
  if (fstatat(AT_FDCWD, place_real_path(t, &p, real), file, is_link ? AT_SYMLINK_NOFOLLOW : 0) != 0)
    return -errno;
  if (r->flags & AT_SYMLINK_NOFOLLOW &&
      proc_read_link(t, p.path, real) > 0) /* such as /proc/self */
    file->st_mode = S_IFLNK | 0777;
  settle(file, place_is_special(&p));
  return 0;
}

long call_stat(struct thread *t)
{
  struct stat file = {};
  const struct path_request r = path_decode(t);
  const int error = stat_path(t, &r, &file);
  return error != 0 ? error : tracee_poke(t, r.rest[0], &file, sizeof file);
}

static struct statx_timestamp stamp_of(struct timespec time)
{
  return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = (uint32_t)time.tv_nsec};
}

long call_statx(struct thread *t)
{
  struct stat file = {};
  const struct path_request r = path_decode(t);
  const int error = stat_path(t, &r, &file);
  const struct statx facts = {.stx_mask = STATX_BASIC_STATS,
                              .stx_blksize = (uint32_t)file.st_blksize,
                              .stx_nlink = (uint32_t)file.st_nlink,
                              .stx_uid = file.st_uid,
                              .stx_gid = file.st_gid,
                              .stx_mode = (uint16_t)file.st_mode,
                              .stx_ino = file.st_ino,
                              .stx_size = (uint64_t)file.st_size,
                              .stx_blocks = (uint64_t)file.st_blocks,
                              .stx_atime = stamp_of(file.st_atim),
                              .stx_ctime = stamp_of(file.st_ctim),
                              .stx_mtime = stamp_of(file.st_mtim),
                              .stx_rdev_major = major(file.st_rdev),
                              .stx_rdev_minor = minor(file.st_rdev),
                              .stx_dev_major = major(file.st_dev),
                              .stx_dev_minor = minor(file.st_dev)};
  return error != 0 ? error : tracee_poke(t, r.rest[2], &facts, sizeof facts);
}

/* Every file system looks like one in memory, with a fixed amount of free space unless it is full. */
long call_statfs(struct thread *t)
{
  enum { BLOCKS = 1 << 20, USED_BLOCKS = 1 << 10 };
  struct statfs facts = {.f_type = TMPFS_MAGIC,
                         .f_bsize = 4096,
                         .f_frsize = 4096,
                         .f_blocks = BLOCKS + USED_BLOCKS,
                         .f_bfree = BLOCKS,
                         .f_bavail = BLOCKS,
                         .f_files = BLOCKS,
                         .f_ffree = BLOCKS,
                         .f_namelen = NAME_MAX};
  struct place p;
  const int error = t->number == SYS_fstatfs ? place_of_fd(t, t->args[0], &p)
                                             : place_need(t, AT_FDCWD, t->args[0], 0, &p);
  if (error != 0)
    return error;
  if (tree_volume.is_full && !tree_is_in_memory(p.path))
    facts.f_bfree = facts.f_bavail = (fsblkcnt_t)storage_free_blocks();
  return place_is_special(&p) ? CALL_KERNEL : tracee_poke(t, t->args[1], &facts, sizeof facts);
}

/* A program may write to any real file, since it writes to a copy. */
long call_access(struct thread *t)
{
  struct place p;
  char real[PATH_MAX];
  const struct path_request r = path_decode(t);
  const int wanted = (int)r.rest[0];
  const int error = ask_for(t, &r, &p);
  if (error != 0)
    return error;
  if (p.own != nullptr || S_ISLNK(p.mode))
    return check_access(p.mode, wanted);
  return access(place_real_path(t, &p, real), wanted & ~W_OK) == 0 ? 0 : -errno;
}

long call_readlink(struct thread *t)
{
  struct place p;
  char target[PATH_MAX];
  const long *a = t->args;
  long length = place_need(t, a[0], a[1], AT_SYMLINK_NOFOLLOW, &p);
  if (length == 0)
    length = (int)a[3] > 0 ? place_read_link(t, &p, target) : -EINVAL;
  if (length < 0)
    return length;
  length = length < (int)a[3] ? length : (int)a[3];
  return tracee_poke(t, a[2], target, (size_t)length) != 0 ? -EFAULT : length;
}

/* --- the working folder ------------------------------------------------- */

/* The kernel cannot enter a folder of the node's own, so its working folder then stays unchanged,
 * and we divert all relative paths. */
long call_chdir(struct thread *t)
{
  struct place p;
  char real[PATH_MAX];
  long error = t->number == SYS_fchdir ? place_of_fd(t, t->args[0], &p)
                                       : place_need(t, AT_FDCWD, t->args[0], 0, &p);
  if (error == 0 && !S_ISDIR(p.mode))
    error = -ENOTDIR;
  if (error == 0 && p.own == nullptr)
    error = inject_call(t, SYS_chdir, (long[6]){shared_pages_lend(place_real_path(t, &p, real))});
  if (error != 0)
    return error;
  char *folder = node_need(strdup(p.path));
  free(t->process->folder);
  t->process->folder = folder;
  return 0;
}

long call_getcwd(struct thread *t)
{
  const char *folder = t->process->folder[0] != '\0' ? t->process->folder : "/";
  const size_t size = strlen(folder) + 1;
  if (size > (size_t)t->args[1])
    return -ERANGE;
  return tracee_poke(t, t->args[0], folder, size) != 0 ? -EFAULT : (long)size;
}
