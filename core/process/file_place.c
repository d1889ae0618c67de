#include "process/file_place.h"

#include "base/system.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *file_place_why_unsynced(int error)
{
  if (error == EINVAL || error == ENOTSUP)
    return "this file system cannot sync folders, so a crash could lose whole files. Put the data "
           "on another file system";
  return strerror(error);
}

/* Opens or creates a folder, and syncs the parent of a new one. Returns the descriptor, or -1 with
 * `e` filled. */
static int open_folder(const char *path, struct error *e)
{
  const int flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;
  int is_new = mkdir(path, 0700) == 0;
  int fd = is_new || errno == EEXIST ? open(path, flags) : -1;
  int above = fd >= 0 && is_new ? openat(fd, "..", flags) : -1;
  int is_durable = !is_new || (above >= 0 && system_sync(above) == 0);
  if (fd < 0)
    error_set(e, "cannot make the folder %s: %s", path, strerror(errno));
  else if (!is_durable)
    error_set(e, "cannot sync the folder above %s: %s", path, file_place_why_unsynced(errno));
  if (above >= 0)
    (void)close(above);
  if (fd >= 0 && !is_durable) {
    (void)close(fd);
    (void)rmdir(path); /* or the next start would take the folder for a synced one */
    return -1;
  }
  return fd;
}

char *file_place_name_folder(char path[PATH_MAX], const char *folder, struct slice node,
                             struct slice name, struct error *e)
{
  static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  if (folder == nullptr) {
    error_set(e, "this node has no folder for its files; start it with --data DIR");
    return nullptr;
  }
  if (strlen(folder) + 3 * node.length + name.length + 3 > PATH_MAX) {
    error_set(e, "a path of more than %d bytes is too long", PATH_MAX);
    return nullptr;
  }
  char *end = stpcpy(stpcpy(path, folder), "/");
  for (size_t i = 0; i < node.length; i++) {
    unsigned char c = (unsigned char)node.data[i];
    end += sprintf(end, c != '\0' && strchr(plain, c) != nullptr ? "%c" : "%%%02X", c);
  }
  return end;
}

/* Opens the node's folder, and sets the file's path. */
static int open_node_folder(struct file_place *p, const char *folder, struct slice node,
                            struct slice name, struct error *e)
{
  char *end = file_place_name_folder(p->path, folder, node, name, e);
  if (end == nullptr)
    return -1;
  char *slash = p->path + strlen(folder);
  *slash = '\0';
  int above = open_folder(p->path, e);
  if (above < 0)
    return -1;
  (void)close(above);
  *slash = '/';
  p->folder_fd = open_folder(p->path, e);
  *end++ = '/';
  memcpy(end, name.data, name.length);
  end[name.length] = '\0';
  return p->folder_fd < 0 ? -1 : 0;
}

/* The path of NAME and then `end`, for a file NAME+anything. Returns whether it is such a file. */
static bool path_of_log(const struct file_place *p, const char *end, char path[PATH_MAX])
{
  const char *plus = strchr(strrchr(p->named, '/'), '+');
  return plus != nullptr &&
         snprintf(path, PATH_MAX, "%.*s%s", (int)(plus - p->named), p->named, end) < PATH_MAX;
}

/* If NAME is a symbolic link, moves the place of NAME+new beside its target. */
static int follow_link(struct file_place *p, struct error *e)
{
  static const char end[] = "+new";
  char log[PATH_MAX];
  struct stat s;
  memcpy(p->named, p->path, strlen(p->path) + 1);
  if (!path_of_log(p, "", log) || strcmp(p->named + strlen(log), end) != 0 || lstat(log, &s) != 0 ||
      !S_ISLNK(s.st_mode))
    return 0;
  if (realpath(log, p->target) == nullptr)
    return error_set(e, "cannot follow the link %s: %s", log, strerror(errno));
  if (strlen(p->target) + sizeof end > sizeof p->path)
    return error_set(e, "a path of more than %zu bytes is too long", sizeof p->path);
  memcpy(stpcpy(p->path, p->target), end, sizeof end);
  memcpy(log, p->target, sizeof log);
  strrchr(log, '/')[1] = '\0';
  p->target_folder_fd = open(log, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (p->target_folder_fd < 0)
    return error_set(e, "cannot open %s: %s", log, strerror(errno));
  return 0;
}

bool file_place_find_model(const struct file_place *p, struct stat *model)
{
  char path[PATH_MAX];
  return (path_of_log(p, "", path) && stat(path, model) == 0) ||
         (path_of_log(p, "+salvage", path) && stat(path, model) == 0);
}

int file_place_open(struct file_place *p, const char *folder, struct slice node, struct slice name,
                    struct error *e)
{
  p->folder_fd = p->target_folder_fd = -1;
  p->target[0] = '\0';
  return open_node_folder(p, folder, node, name, e) == 0 ? follow_link(p, e) : -1;
}

void file_place_close(struct file_place *p)
{
  if (p->folder_fd >= 0)
    (void)close(p->folder_fd);
  if (p->target_folder_fd >= 0)
    (void)close(p->target_folder_fd);
}
