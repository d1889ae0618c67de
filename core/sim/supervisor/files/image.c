/* An image has the entries of the tree, oldest first. Each is a record and its path. The first name
 * of a content also has its extents, each with its bytes, and then an empty extent. */
#include "sim/supervisor/files/image.h"

#include "sim/supervisor/files/tree.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/sendfile.h>
#include <unistd.h>

struct record {
  int64_t path_bytes;
  uint64_t inode; /* the same for all names of a content; 0: the path was removed */
  uint64_t mode, original_device, original_inode;
  int64_t size, changed, accessed, has_reached_disk;
};

struct extent {
  off_t at, bytes;
};

static int image = -1;
static struct map contents; /* the contents saved or loaded so far, by their record's inode */

static void close_image(void)
{
  if (image >= 0)
    (void)close(image);
  image = -1;
  map_free(&contents);
}

static void need(bool has_worked)
{
  if (has_worked)
    return;
  const int error = errno;
  close_image();
  node_fail(ENDING_ENGINE, "could not copy its prepared files: %s", strerror(error));
}

static void put(const void *bytes, size_t count)
{
  need(write(image, bytes, count) == (ssize_t)count);
}

static void get(void *bytes, size_t count)
{
  need(read(image, bytes, count) == (ssize_t)count);
}

static void copy(int to, int from, off_t count)
{
  while (count > 0) {
    const ssize_t n = sendfile(to, from, nullptr, (size_t)count);
    need(n > 0 || (n < 0 && errno == EINTR)); /* the watchdog's timer may interrupt it */
    count -= n > 0 ? n : 0;
  }
}

/* --- saving ------------------------------------------------------------- */

static void save_bytes(int fd)
{
  for (struct extent e = {}; (e.at = lseek(fd, e.at + e.bytes, SEEK_DATA)) >= 0;) {
    e.bytes = lseek(fd, e.at, SEEK_HOLE) - e.at;
    put(&e, sizeof e);
    need(lseek(fd, e.at, SEEK_SET) == e.at);
    copy(image, fd, e.bytes);
  }
  put(&(struct extent){}, sizeof(struct extent));
}

static void save_entry(const struct entry *e)
{
  struct content *c = e->content;
  struct record r = {};
  if (c != nullptr)
    r = (struct record){.inode = c->inode,
                        .mode = c->mode,
                        .original_device = c->original_device,
                        .original_inode = c->original_inode,
                        .size = lseek(c->fd, 0, SEEK_END),
                        .changed = c->changed,
                        .accessed = c->accessed,
                        .has_reached_disk = c->file.has_reached_disk};
  r.path_bytes = (int64_t)strlen(e->path) + 1;
  put(&r, sizeof r);
  put(e->path, (size_t)r.path_bytes);
  if (c != nullptr && map_get(&contents, r.inode) == nullptr) {
    need(map_set(&contents, r.inode, c) == 0);
    save_bytes(c->fd);
  }
}

void image_save(const char *path)
{
  static struct bytes list; /* of pointers to entries, newest first */
  const void *entry;
  list.length = 0;
  volume_sync_all(&tree_volume);
  for (const struct entry *e = tree_entries(); (entry = e) != nullptr; e = e->next)
    memcpy(node_extend(&list, sizeof entry), &entry, sizeof entry);
  image = open(path, O_WRONLY | O_CLOEXEC);
  need(image >= 0);
  for (size_t end = list.length; end > 0; end -= sizeof entry) {
    memcpy(&entry, list.data + end - sizeof entry, sizeof entry);
    save_entry(entry);
  }
  close_image();
}

/* --- loading ------------------------------------------------------------ */

static struct content *load_content(const struct record *r)
{
  struct extent e;
  struct content *c = tree_make((mode_t)r->mode);
  need(c != nullptr && map_set(&contents, r->inode, c) == 0);
  need(r->size <= 0 || ftruncate(c->fd, r->size) == 0);
  c->original_device = r->original_device;
  c->original_inode = r->original_inode;
  c->changed = r->changed;
  c->accessed = r->accessed;
  c->file.has_reached_disk = r->has_reached_disk != 0;
  for (get(&e, sizeof e); e.bytes > 0; get(&e, sizeof e)) {
    need(lseek(c->fd, e.at, SEEK_SET) == e.at);
    copy(c->fd, image, e.bytes);
  }
  return c;
}

void image_load(const char *path)
{
  char name[2 * PATH_MAX];
  image = open(path, O_RDONLY | O_CLOEXEC);
  need(image >= 0);
  for (struct record r; read(image, &r, sizeof r) == (ssize_t)sizeof r;) {
    need((size_t)r.path_bytes <= sizeof name);
    get(name, (size_t)r.path_bytes);
    struct content *c = r.inode != 0 ? map_get(&contents, r.inode) : nullptr;
    tree_put(name, c == nullptr && r.inode != 0 ? load_content(&r) : c);
  }
  close_image();
}
