#include "sim/supervisor/files/tree.h"

#include "base/hash.h"
#include "base/map.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

/* A change of a name that is not durable yet. */
struct renaming {
  struct volume_name name; /* must be first */
  struct entry *entry;
  struct content *before;
  bool was_void;
};

struct volume tree_volume;

static struct entry *entries;
static struct content *contents;
static struct map by_path;  /* entries, by a hash of 64 bits */
static struct map by_inode; /* contents */
static dev_t device;        /* of all memfds */
static ino_t made;          /* the number of contents created so far */

static uint64_t key_of(const char *path)
{
  return hash_bytes(path, strlen(path), 0);
}

void tree_need(int result)
{
  if (result != 0)
    node_fail(ENDING_ENGINE, "ran out of memory");
}

void tree_forget_image(struct content *c)
{
  if (c->image >= 0)
    (void)close(c->image);
  c->image = -1;
  c->stale_at = c->stale_end = 0;
}

void tree_close_unnamed(struct content *c)
{
  if (c->links > 0 || c->holds > 0 || c->fd < 0)
    return;
  tree_forget_image(c);
  volume_unlink(&tree_volume, &c->file);
  (void)close(c->fd);
  c->fd = -1;
}

static void release(struct content *c)
{
  if (c == nullptr)
    return;
  c->links--;
  tree_close_unnamed(c);
}

void tree_sweep(void)
{
  for (struct content **at = &contents, *c; (c = *at) != nullptr;) {
    tree_close_unnamed(c);
    if (c->fd >= 0) {
      at = &c->next;
      continue;
    }
    *at = c->next;
    (void)map_remove(&by_inode, c->real_inode);
    volume_free_file(&tree_volume, &c->file);
    free(c);
  }
}

void tree_reset(void)
{
  volume_reset(&tree_volume);
  while (entries != nullptr) {
    struct entry *e = entries;
    entries = e->next;
    release(e->content);
    free(e->path);
    free(e);
  }
  tree_sweep();
  map_free(&by_path);
  made = 0;
}

const struct entry *tree_entries(void)
{
  return entries;
}

struct content *tree_contents(void)
{
  return contents;
}

const struct entry *tree_find(const char *path)
{
  const struct entry *e = entries != nullptr ? map_get(&by_path, key_of(path)) : nullptr;
  return e != nullptr && !e->is_void ? e : nullptr;
}

struct content *tree_content_of(const struct stat *file)
{
  return file->st_dev == device ? map_get(&by_inode, file->st_ino) : nullptr;
}

dev_t tree_device(void)
{
  return device;
}

struct content *tree_copy_of(const struct stat *real)
{
  for (struct content *c = contents; c != nullptr; c = c->next)
    if (c->links > 0 && c->original_inode == real->st_ino && c->original_device == real->st_dev)
      return c;
  return nullptr;
}

const char *tree_path_of(const struct content *c)
{
  for (const struct entry *e = entries; e != nullptr && c->links > 0; e = e->next)
    if (e->content == c)
      return e->path;
  return nullptr;
}

static void touch_folder_of(const char *path)
{
  const char *slash = strrchr(path, '/');
  const struct entry *e =
    slash != nullptr ? map_get(&by_path, hash_bytes(path, (size_t)(slash - path), 0)) : nullptr;
  if (e != nullptr && e->content != nullptr)
    tree_touch(e->content);
}

static void set_content(struct entry *e, struct content *c)
{
  if (c != nullptr)
    c->links++;
  release(e->content);
  e->content = c;
}

void tree_end_renaming(struct volume_name *n, bool is_durable)
{
  struct renaming *r = (struct renaming *)n;
  if (!is_durable) {
    set_content(r->entry, r->before);
    r->entry->is_void = r->was_void;
  }
  if (r->before != nullptr) {
    r->before->holds--;
    tree_close_unnamed(r->before);
  }
  free(r);
}

static void remember(struct entry *e, struct content *c)
{
  static uint64_t last_call;
  struct renaming *r = node_need(malloc(sizeof *r));
  *r = (struct renaming){.entry = e, .before = e->content, .was_void = e->is_void};
  if (e->content != nullptr)
    e->content->holds++;
  volume_rename(&tree_volume, &r->name, (struct volume_file *)e->content, (struct volume_file *)c,
                node.tries == last_call);
  last_call = node.tries;
}

static struct entry *entry_at(const char *path)
{
  struct entry *e = map_get(&by_path, key_of(path));
  if (e != nullptr)
    return e;
  e = node_need(calloc(1, sizeof *e));
  e->next = entries;
  entries = e;
  e->is_void = true;
  e->path = node_need(strdup(path));
  tree_need(map_set(&by_path, key_of(path), e));
  return e;
}

void tree_put_copy(const char *path, struct content *c)
{
  struct entry *e = entry_at(path);
  set_content(e, c);
  e->is_void = false;
  touch_folder_of(path);
}

void tree_put(const char *path, struct content *c)
{
  remember(entry_at(path), c);
  tree_put_copy(path, c);
}

struct content *tree_make(mode_t mode)
{
  struct stat file;
  const int fd = memfd_create("hearsay-file", MFD_CLOEXEC);
  if (fd < 0 || fstat(fd, &file) != 0)
    return nullptr;
  struct content *c = node_need(malloc(sizeof *c));
  *c = (struct content){
    .next = contents, .fd = fd, .mode = mode, .inode = ++made, .real_inode = file.st_ino};
  c->image = -1;
  contents = c;
  device = file.st_dev;
  tree_touch(c);
  c->accessed = c->changed;
  tree_need(map_set(&by_inode, c->real_inode, c));
  return c;
}

const char *tree_below(const char *path, const char *folder)
{
  const size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && path[length] == '/' ? path + length + 1 : nullptr;
}

bool tree_is_within(const char *path, const char *folder)
{
  return strcmp(path, folder) == 0 || tree_below(path, folder) != nullptr;
}

bool tree_is_in_memory(const char *path)
{
  return tree_is_within(path, "/dev/shm");
}

/* New entries go to the front, so the loop does not meet them. */
void tree_move(const char *from, const char *to)
{
  char path[2 * PATH_MAX];
  for (const struct entry *e = entries; e != nullptr; e = e->next)
    if (e->content != nullptr && tree_is_within(e->path, from)) {
      (void)snprintf(path, sizeof path, "%s%s", to, e->path + strlen(from));
      tree_put(path, e->content);
      tree_put(e->path, nullptr);
    }
}

void tree_touch(struct content *c)
{
  c->changed = node.clock->now + node.clock->wall_offset;
}
