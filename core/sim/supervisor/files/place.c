#include "sim/supervisor/files/place.h"

#include "sim/supervisor/files/fifos.h"
#include "sim/supervisor/files/inodes.h"
#include "sim/supervisor/files/inputs.h"
#include "sim/supervisor/files/proc.h"
#include "sim/supervisor/files/reopen.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <unistd.h>

enum { MAX_LINKS = 40, MAX_LENGTH = PATH_MAX - 32 }; /* leaves room for a pid */

/* --- what a program may see --------------------------------------------- */

static bool has_last_name(const char *path, const char *name)
{
  const char *slash = strrchr(path, '/');
  return slash != nullptr && strcmp(slash + 1, name) == 0;
}

/* Python's caches are hidden, since any run of the program, even in real time, may write them. The
 * caches of installed libraries stay visible, since a start takes a second without them. */
static bool is_python_cache(const char *path)
{
  return has_last_name(path, "__pycache__");
}

bool place_is_hidden(const struct thread *t, const char *path)
{
  if (is_python_cache(path))
    return strstr(path, "/lib/py") == nullptr && strstr(path, "/lib64/py") == nullptr;
  return proc_is_hidden(t, path) || strncmp(path, "/tmp/hsperfdata_", 16) == 0 ||
         strcmp(path, "/dev/tty") == 0;
}

bool place_is_special(const struct place *p)
{
  return tree_is_within(p->path, "/proc") || tree_is_within(p->path, "/sys") ||
         (tree_is_within(p->path, "/dev") && !tree_is_within(p->path, "/dev/shm"));
}

bool place_is_all_own(const struct place *p)
{
  return p->own != nullptr && p->own->original_inode == 0;
}

void place_note_program(const struct place *p)
{
  if (p->own == nullptr && S_ISREG(p->mode) && !place_is_special(p))
    notes_add_once(TURN_NOTE_PROGRAM, p->path);
}

char *place_real_path(const struct thread *t, const struct place *p, char to[PATH_MAX])
{
  const struct proc_path in_proc = proc_split(t, p->path);
  if (p->own != nullptr)
    (void)snprintf(to, PATH_MAX, "/proc/%d/fd/%d", (int)getpid(), p->own->fd);
  else if (in_proc.owner != nullptr)
    (void)snprintf(to, PATH_MAX, "/proc/%d%.*s", (int)in_proc.owner->tid, MAX_LENGTH, in_proc.rest);
  else
    (void)snprintf(to, PATH_MAX, "%s", p->path[0] != '\0' ? p->path : "/");
  return to;
}

/* --- resolving ---------------------------------------------------------- */

/* Finds out what is at p->path, and fills in the place. A folder that the node has created contains
 * no real files. */
static int look(const struct thread *t, struct place *p, bool is_in_own_folder)
{
  char real[PATH_MAX];
  struct stat file;
  const struct entry *e = tree_find(p->path);
  p->own = e != nullptr ? e->content : nullptr;
  p->mode = p->own != nullptr ? p->own->mode : 0;
  p->is_diverted |= e != nullptr || proc_split(t, p->path).has_ids;
  if (e != nullptr || is_in_own_folder || place_is_hidden(t, p->path))
    return 0;
  if (inputs_are_recorded() && !place_is_special(p))
    inputs_note_lookup(p->path);
  if (lstat(place_real_path(t, p, real), &file) != 0)
    return errno == ENOENT ? 0 : -errno;
  p->mode = file.st_mode;
  return 0;
}

static int go_to(const struct thread *t, struct place *p, const char *path)
{
  (void)snprintf(p->path, sizeof p->path, "%s", strcmp(path, "/") == 0 ? "" : path);
  return look(t, p, false);
}

static int go_up(const struct thread *t, struct place *p)
{
  char *slash = strrchr(p->path, '/');
  if (slash != nullptr)
    *slash = '\0';
  return look(t, p, false);
}

static int go_down(const struct thread *t, struct place *p, struct slice name)
{
  const size_t length = strlen(p->path);
  if (slice_equal(name, SLICE(".")))
    return 0;
  if (slice_equal(name, SLICE("..")))
    return go_up(t, p);
  if (name.length > NAME_MAX || length + 1 + name.length > MAX_LENGTH)
    return -ENAMETOOLONG;
  p->path[length] = '/';
  memcpy(p->path + length + 1, name.data, name.length);
  p->path[length + 1 + name.length] = '\0';
  return look(t, p, place_is_all_own(p));
}

/* Returns the content that a link in /proc leads to, or NULL. `file` receives the stat of the
 * link's target. */
static struct content *behind_link(const char *real, struct stat *file)
{
  if (stat(real, file) != 0) {
    *file = (struct stat){.st_nlink = 1};
    return nullptr;
  }
  return S_ISFIFO(file->st_mode) ? fifos_content_of(file) : tree_content_of(file);
}

long place_read_link(const struct thread *t, const struct place *p, char to[PATH_MAX])
{
  char real[PATH_MAX];
  struct stat file;
  const bool is_in_proc = proc_split(t, p->path).owner != nullptr;
  const int made_up = is_in_proc ? proc_read_link(t, p->path, to) : 0;
  if (made_up > 0 || !S_ISLNK(p->mode))
    return made_up > 0 ? made_up : -EINVAL;
  if (p->own != nullptr)
    return pread(p->own->fd, to, PATH_MAX - 1, 0);
  (void)place_real_path(t, p, real);
  const struct content *own = is_in_proc ? behind_link(real, &file) : nullptr;
  if (own != nullptr && own->links > 0) {
    const char *path = tree_path_of(own);
    return snprintf(to, PATH_MAX, "%.*s", MAX_LENGTH, path[0] != '\0' ? path : "/");
  }
  const ssize_t length = readlink(real, to, PATH_MAX - 1);
  if (length < 0)
    return -errno;
  to[length] = '\0';
  if (is_in_proc) {
    proc_hide_ids(to);
    inodes_translate_link(to, PATH_MAX);
  }
  return (long)strlen(to);
}

/* Returns whether a link in /proc leads to a file without a path, such as a pipe or a removed file.
 * If so, the place keeps the link's path, and gets the mode of that file. */
static bool is_dead_end(const struct thread *t, struct place *p)
{
  char real[PATH_MAX], target[2];
  struct stat file;
  if (proc_split(t, p->path).owner == nullptr)
    return false;
  struct content *own = behind_link(place_real_path(t, p, real), &file);
  if (own != nullptr && own->links == 0) {
    if (own->fd < 0)
      own->fd = open(real, (S_ISFIFO(own->mode) ? O_PATH : O_RDWR) | O_CLOEXEC);
    p->own = own;
    p->mode = own->mode;
    return true;
  }
  if (own != nullptr ||
      (file.st_nlink > 0 && readlink(real, target, sizeof target) > 0 && target[0] == '/'))
    return false;
  p->mode =
    /* An eventfd has no file type. */
    file.st_mode & S_IFMT ? file.st_mode : file.st_mode | S_IFSOCK;
  return true;
}

/* Follows a path from a place. `links` counts the links on the way. */
static int walk(const struct thread *t, struct place *p, const char *path, int follows, int *links);

static int follow(const struct thread *t, struct place *p, int *links)
{
  char target[PATH_MAX];
  if (is_dead_end(t, p))
    return 0;
  if (++*links > MAX_LINKS)
    return -ELOOP;
  const long length = place_read_link(t, p, target);
  if (length <= 0)
    return length < 0 ? (int)length : -ENOENT;
  target[length] = '\0';
  const int error = go_up(t, p);
  return error != 0 ? error : walk(t, p, target, 1, links);
}

static int walk(const struct thread *t, struct place *p, const char *path, int follows, int *links)
{
  int error = path[0] == '/' ? go_to(t, p, "/") : 0;
  for (path += strspn(path, "/"); error == 0 && *path != '\0'; path += strspn(path, "/")) {
    const struct slice name = {path, strcspn(path, "/")};
    path += name.length;
    if (!S_ISDIR(p->mode))
      return p->mode == 0 ? -ENOENT : -ENOTDIR;
    error = go_down(t, p, name);
    if (error == 0 && S_ISLNK(p->mode) && (follows || *path == '/'))
      error = follow(t, p, links);
    if (error == 0 && *path == '/' && p->mode != 0 && !S_ISDIR(p->mode))
      return -ENOTDIR;
  }
  return error;
}

int place_of_fd(const struct thread *t, long fd, struct place *p)
{
  int links = 0;
  p->is_diverted = p->has_slash = false;
  if ((int)fd == AT_FDCWD)
    return go_to(t, p, t->process->folder);
  (void)snprintf(p->path, sizeof p->path, "/proc/self/fd/%d", (int)fd);
  if (look(t, p, false) != 0 || p->mode == 0)
    return -EBADF;
  return follow(t, p, &links);
}

int place_resolve(const struct thread *t, long at, const char *path, long flags, struct place *p)
{
  int links = 0;
  p->is_diverted = false;
  p->has_slash = path[0] != '\0' && path[strlen(path) - 1] == '/';
  p->path[0] = '\0';
  if (path[0] == '\0' && !(flags & AT_EMPTY_PATH))
    return -ENOENT;
  const int error = path[0] != '/' ? place_of_fd(t, at, p) : 0;
  return error != 0 ? error : walk(t, p, path, !(flags & AT_SYMLINK_NOFOLLOW), &links);
}

int place_find(const struct thread *t, long at, long address, long flags, struct place *p)
{
  char path[PATH_MAX];
  const int error = tracee_peek_string(t, address, path, sizeof path);
  return error != 0 ? error : place_resolve(t, at, path, flags, p);
}

int place_need(const struct thread *t, long at, long address, long flags, struct place *p)
{
  const int error = place_find(t, at, address, flags, p);
  return error == 0 && p->mode == 0 ? -ENOENT : error;
}

/* --- making ------------------------------------------------------------- */

int place_check_folder(const struct place *p)
{
  char folder[PATH_MAX];
  const char *slash = strrchr(p->path, '/');
  (void)snprintf(folder, sizeof folder, "%.*s", slash != nullptr ? (int)(slash - p->path) : 0,
                 p->path);
  const struct entry *e = tree_find(folder);
  const bool is_read_only = e != nullptr && e->content != nullptr &&
                            e->content->original_inode == 0 && !(e->content->mode & S_IWUSR);
  return is_read_only && geteuid() != 0 ? -EACCES : 0;
}

static int make(const struct thread *t, struct place *p, mode_t mode,
                void (*put)(const char *path, struct content *c))
{
  if (is_python_cache(p->path) || strstr(p->path, "/__pycache__/") != nullptr) {
    notes_add_once(TURN_NOTE_BYTECODE, p->path);
    return -EACCES;
  }
  if (place_is_special(p) || place_is_hidden(t, p->path))
    return -EACCES;
  p->own = tree_make(mode);
  if (p->own == nullptr)
    return notes_refuse(ENOSPC, "made more files than ulimit -Hn allows");
  p->own->file.is_in_memory = tree_is_in_memory(p->path);
  put(p->path, p->own);
  p->mode = mode;
  p->is_diverted = true;
  return 0;
}

int place_make(const struct thread *t, struct place *p, mode_t mode)
{
  return make(t, p, mode, tree_put);
}

int place_create(const struct thread *t, struct place *p, mode_t mode)
{
  if (p->has_slash && !S_ISDIR(mode))
    return S_ISREG(mode) ? -EISDIR : -ENOENT;
  int error = place_check_folder(p);
  if (error == 0)
    error = place_make(t, p, mode);
  if (error == 0)
    watches_note(p->path, mode, IN_CREATE);
  return error;
}

static int own_link(const struct thread *t, struct place *p)
{
  char target[PATH_MAX];
  const long length = place_read_link(t, p, target);
  const int error = length < 0 ? (int)length : make(t, p, p->mode, tree_put_copy);
  if (error != 0)
    return error;
  return write(p->own->fd, target, (size_t)length) == length ? 0 : -ENOSPC;
}

static int own_bytes(const struct thread *t, struct place *p)
{
  const int real = open(p->path, O_RDONLY | O_CLOEXEC);
  if (real < 0)
    return -errno;
  int error = make(t, p, p->mode, tree_put_copy);
  for (ssize_t n; error == 0 && (n = sendfile(p->own->fd, real, nullptr, 1 << 30)) != 0;)
    if (n < 0 && errno != EINTR)
      error = -errno;
  (void)close(real);
  return error;
}

int place_own(const struct thread *t, struct place *p, bool is_emptied)
{
  char path[PATH_MAX];
  struct stat real;
  if (p->own != nullptr)
    return 0;
  if (S_ISLNK(p->mode))
    return own_link(t, p);
  if (!(S_ISREG(p->mode) || S_ISDIR(p->mode)) || place_is_special(p) ||
      stat(place_real_path(t, p, path), &real) != 0)
    return -EPERM;
  const bool has_bytes = S_ISREG(p->mode) && !is_emptied;
  const int error = has_bytes ? own_bytes(t, p) : make(t, p, p->mode, tree_put_copy);
  if (error != 0 || p->own == nullptr)
    return error;
  if (has_bytes)
    p->own->changed = p->own->accessed = real.st_mtim.tv_sec * SECOND + real.st_mtim.tv_nsec;
  reopen_later(p->path, &real, p->own);
  return 0;
}
