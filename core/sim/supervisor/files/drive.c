#include "sim/supervisor/files/drive.h"

#include "sim/disk/crash.h"
#include "sim/disk/damage.h"
#include "sim/supervisor/files/mapped.h"
#include "sim/supervisor/files/open_files.h"
#include "sim/supervisor/tracee/notes.h"

#include <fcntl.h>
#include <unistd.h>

static struct content *content_of(struct volume_file *f)
{
  return (struct content *)f;
}

static struct volume_file *next_file(struct volume *v, struct volume_file *f)
{
  (void)v;
  return (struct volume_file *)(f != nullptr ? content_of(f)->next : tree_contents());
}

static const char *path_of(struct volume_file *f)
{
  return S_ISREG(content_of(f)->mode) ? tree_path_of(content_of(f)) : nullptr;
}

static int64_t size_of(struct volume_file *f)
{
  return lseek(content_of(f)->fd, 0, SEEK_END);
}

static void resize(struct volume_file *f, int64_t size)
{
  tree_forget_image(content_of(f));
  (void)!ftruncate(content_of(f)->fd, size);
}

static void read_bytes(struct volume_file *f, int64_t at, char *bytes, size_t count)
{
  if (pread(content_of(f)->fd, bytes, count, at) != (ssize_t)count)
    memset(bytes, 0, count);
}

static void write_bytes(struct volume_file *f, int64_t at, const char *bytes, size_t count)
{
  const int fd = content_of(f)->fd;
  tree_forget_image(content_of(f));
  if (bytes != nullptr)
    (void)!pwrite(fd, bytes, count, at);
  else
    (void)fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, (off_t)count);
}

static int64_t find_data(struct volume_file *f, int64_t at, int64_t *hole)
{
  at = lseek(content_of(f)->fd, at, SEEK_DATA);
  if (at >= 0)
    *hole = lseek(content_of(f)->fd, at, SEEK_HOLE);
  return at;
}

static void find_writes(struct volume_file *f)
{
  mapped_compare(content_of(f), 0, INT64_MAX);
}

void drive_install(void)
{
  static const struct volume_host host = {.next = next_file,
                                          .path = path_of,
                                          .size = size_of,
                                          .resize = resize,
                                          .read = read_bytes,
                                          .write = write_bytes,
                                          .find_data = find_data,
                                          .end_name = tree_end_renaming,
                                          .find_writes = find_writes,
                                          .flag_open_files = open_files_flag};
  tree_volume.host = &host;
}

void drive_evict(struct content *c, off_t at, off_t end)
{
  const bool is_mapped = c->image >= 0;
  volume_evict(&tree_volume, &c->file, at, end);
  if (is_mapped && c->image < 0)
    mapped_begin(c);
}

void drive_evict_all(void)
{
  for (struct content *c = tree_contents(); c != nullptr; c = c->next)
    drive_evict(c, 0, INT64_MAX);
}

/* The state of an entry before a power failure. */
struct sighting {
  const struct entry *entry;
  const struct content *content;
  bool is_void;
};

static void note_lost_name(const struct sighting *before, const struct map *named)
{
  const struct entry *e = before->entry;
  const bool is_real_again = e->is_void && !before->is_void && access(e->path, F_OK) == 0;
  if (before->content != nullptr && before->content != e->content)
    notes_add(TURN_NOTE_LOST_NAME, e->path);
  else if (is_real_again || (e->content != nullptr && map_get(named, e->content->inode) == nullptr))
    notes_add(TURN_NOTE_LOST_REMOVAL, e->path);
}

size_t drive_lose_power(uint64_t seed, bool leaves_zeros)
{
  static struct bytes sightings;
  static struct map named; /* contents, by their inodes */
  sightings.length = 0;
  map_free(&named);
  for (const struct entry *e = tree_entries(); e != nullptr; e = e->next) {
    const struct sighting s = {e, e->content, e->is_void};
    tree_need(bytes_append(&sightings, &s, sizeof s));
    if (e->content != nullptr)
      tree_need(map_set(&named, e->content->inode, e->content));
  }
  const struct crash_losses lost = crash_volume(&tree_volume, seed, leaves_zeros);
  for (size_t i = sightings.length / sizeof(struct sighting); i-- > 0;)
    note_lost_name((const struct sighting *)(void *)sightings.data + i, &named);
  for (struct content *c = tree_contents(); c != nullptr; c = c->next) {
    tree_forget_image(c);
    if (c->file.has_lost_writes && c->links > 0)
      notes_add(TURN_NOTE_LOST_WRITES, tree_path_of(c));
  }
  for (size_t i = 0; i < lost.zero_tails; i++)
    notes_add(TURN_NOTE_ZERO_TAIL, "");
  return lost.changes;
}

void drive_damage(struct disk_damage damage, const char *pattern)
{
  const char *path = damage_apply(&tree_volume, damage, pattern);
  if (path != nullptr)
    notes_add(TURN_NOTE_DAMAGE, path);
}
