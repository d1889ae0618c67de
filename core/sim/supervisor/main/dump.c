#include "sim/supervisor/main/dump.h"

#include "sim/supervisor/files/tree.h"
#include "sim/supervisor/tracee/core_file.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <unistd.h>

enum { PATH_BYTES = 3 * PATH_MAX };

static void note_failure(const char *path)
{
  char text[PATH_BYTES + 100];
  (void)snprintf(text, sizeof text, "cannot write %s: %s", path, strerror(errno));
  notes_add(TURN_NOTE_DUMP_FAILED, text);
}

static int create(const char *path, mode_t mode)
{
  return open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
}

/* Copies a file's bytes, and preserves its holes. Returns 0, or -1. */
static int copy_bytes(int to, int from)
{
  for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;) {
    const off_t end = lseek(from, at, SEEK_HOLE);
    if (lseek(to, at, SEEK_SET) != at)
      return -1;
    while (at < end)
      if (sendfile(to, from, &at, (size_t)(end - at)) <= 0)
        return -1;
  }
  return ftruncate(to, lseek(from, 0, SEEK_END));
}

static int copy_file(const char *path, mode_t mode, int from)
{
  const int to = create(path, mode);
  if (to < 0)
    return -1;
  const int result = copy_bytes(to, from);
  return close(to) == 0 ? result : -1;
}

/* --- files -------------------------------------------------------------- */

/* Creates the parent folders of a path, beginning after the offset `start`. This never follows a
 * symbolic link of the node, since links are dumped last. */
static void make_parents(char *path, size_t start)
{
  for (char *slash = path + start; (slash = strchr(slash + 1, '/')) != nullptr; *slash = '/') {
    *slash = '\0';
    (void)mkdir(path, 0755);
  }
}

/* Returns whether the node has a file of its own at a path, or below it. */
static bool has_own_file(const char *path)
{
  size_t length = strlen(path);
  while (length > 1 && path[length - 1] == '/')
    length--;
  for (const struct entry *e = tree_entries(); e != nullptr; e = e->next)
    if (strncmp(e->path, path, length) == 0 &&
        (e->path[length] == '\0' || (e->path[length] == '/' && e->content != nullptr)))
      return true;
  return false;
}

/* Copies a symbolic link. An absolute link to one of the node's own files becomes a relative link
 * to that file's copy. */
static int copy_link(const char *path, const struct entry *e)
{
  char target[PATH_MAX] = {};
  struct bytes text = {};
  if (pread(e->content->fd, target, sizeof target - 1, 0) < 0)
    return -1;
  const bool is_own = target[0] == '/' && has_own_file(target);
  for (const char *slash = e->path; is_own && (slash = strchr(slash + 1, '/')) != nullptr;)
    memcpy(node_extend(&text, 3), "../", 3);
  const size_t size = strlen(target + is_own) + 1;
  memcpy(node_extend(&text, size), target + is_own, size);
  const int result = symlink(text.data, path);
  bytes_free(&text);
  return result;
}

/* The owner of the copies may read and change them. FIFOs and sockets have no content. */
static int copy_entry(const char *path, const struct entry *e)
{
  const mode_t mode = e->content->mode;
  if (S_ISDIR(mode))
    return mkdir(path, 0700) == 0 || errno == EEXIST ? chmod(path, (mode & 0755) | 0700) : -1;
  return S_ISREG(mode) ? copy_file(path, (mode & 0755) | 0600, e->content->fd) : 0;
}

static void dump_files(const char *folder)
{
  char path[PATH_BYTES];
  for (int for_links = 0; for_links <= 1; for_links++)
    for (const struct entry *e = tree_entries(); e != nullptr; e = e->next) {
      if (e->content == nullptr || (for_links && !S_ISLNK(e->content->mode)))
        continue;
      (void)snprintf(path, sizeof path, "%s/files%s", folder, e->path);
      if (!for_links)
        make_parents(path, strlen(folder));
      if ((for_links ? copy_link(path, e) : copy_entry(path, e)) != 0)
        note_failure(path);
    }
}

/* --- core files --------------------------------------------------------- */

static void note_core(const char *name, const struct core_file *core)
{
  char text[PATH_BYTES];
  (void)snprintf(text, sizeof text, "%s %s", name, core->program);
  notes_add(TURN_NOTE_CORE, text);
}

static void dump_process(const char *folder, const struct thread *t)
{
  char command[TRACEE_FACT_BYTES], name[64], path[PATH_BYTES];
  command[strcspn(tracee_fact(t, "comm", command), "\n")] = '\0';
  for (char *c = command; *c != '\0'; c++)
    if (!isalnum((unsigned char)*c) && *c != '-')
      *c = '_';
  (void)snprintf(name, sizeof name, "%.20s.%d.core", command, t->process->id);
  (void)snprintf(path, sizeof path, "%s/%s", folder, name);
  struct core_file core = {.fd = create(path, 0600)};
  if (core.fd >= 0 && core_file_write(&core, t, nullptr) == 0)
    note_core(name, &core);
  else
    note_failure(path);
  if (core.fd >= 0)
    (void)close(core.fd);
}

static bool is_first_of_process(int place)
{
  for (int i = 0; i < place; i++)
    if (node.threads[i]->process == node.threads[place]->process)
      return false;
  return true;
}

static void dump_crash(const char *folder, const struct core_file *crash)
{
  char path[PATH_BYTES];
  (void)snprintf(path, sizeof path, "%s/crash.core", folder);
  if (copy_file(path, 0600, crash->fd) == 0)
    note_core("crash.core", crash);
  else
    note_failure(path);
}

void dump_node(const char *folder)
{
  dump_files(folder);
  if (core_file_of_crash() != nullptr)
    dump_crash(folder, core_file_of_crash());
  for (int i = 0; i < node.thread_count; i++)
    if (is_first_of_process(i))
      dump_process(folder, node.threads[i]);
}
