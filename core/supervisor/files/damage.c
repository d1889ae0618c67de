#include "supervisor/files/damage.h"

#include "supervisor/files/unsynced.h"
#include "supervisor/tracee/notes.h"

#include <unistd.h>

static struct {
  ino_t inode;
  off_t at, size;
  uint8_t mask;     /* 0: the file was cut */
  struct bytes old; /* from `at` on; empty: there is nothing to repair */
} latest;

void damage_reset(void)
{
  bytes_free(&latest.old);
}

/* The length of a file without the zeros at its end. */
static off_t used_length(int fd)
{
  char page[4096];
  off_t end = 0;
  for (off_t at; (at = lseek(fd, end, SEEK_DATA)) >= 0;)
    end = lseek(fd, at, SEEK_HOLE);
  while (end > 0) {
    const off_t start = end > (off_t)sizeof page ? end - (off_t)sizeof page : 0;
    for (ssize_t n = pread(fd, page, (size_t)(end - start), start); n > 0; n--)
      if (page[n - 1] != 0)
        return start + n;
    end = start;
  }
  return 0;
}

static int is_candidate(const struct content *c)
{
  return S_ISREG(c->mode) && c->links > 0 && c->is_synced && used_length(c->fd) > 0;
}

static struct content *choose(unsigned number)
{
  unsigned count = 0;
  for (const struct content *c = tree_contents(); c != NULL; c = c->next)
    count += (unsigned)is_candidate(c);
  if (count == 0)
    return NULL;
  number %= count;
  struct content *c = tree_contents();
  while (c != NULL && !(is_candidate(c) && number-- == 0))
    c = c->next;
  return c;
}

static int is_still_damaged(const struct content *c)
{
  uint8_t byte;
  if (latest.old.length == 0 || c->inode != latest.inode || c->links == 0)
    return 0;
  if (latest.mask == 0)
    return lseek(c->fd, 0, SEEK_END) == latest.at;
  return pread(c->fd, &byte, 1, latest.at) == 1 &&
         (byte ^ latest.mask) == (uint8_t)latest.old.data[0];
}

static struct content *repair(void)
{
  struct content *c = tree_contents();
  while (c != NULL && !is_still_damaged(c))
    c = c->next;
  if (c != NULL) {
    tree_forget_changes(c);
    if (latest.mask == 0)
      (void)!ftruncate(c->fd, latest.size);
    (void)!pwrite(c->fd, latest.old.data, latest.old.length, latest.at);
  }
  damage_reset();
  return c;
}

static struct content *spoil(struct disk_damage damage)
{
  struct content *c = choose(damage.file);
  if (c == NULL)
    return NULL;
  unsynced_settle(node.tries);
  (void)repair();
  const off_t used = used_length(c->fd);
  if (used == 0)
    return NULL;
  tree_forget_changes(c);
  latest.inode = c->inode;
  latest.at = damage.place % used;
  latest.size = lseek(c->fd, 0, SEEK_END);
  latest.mask = damage.kind == DISK_FLIP_BIT ? damage.mask : 0;
  const size_t count = latest.mask != 0 ? 1 : (size_t)(used - latest.at);
  (void)!pread(c->fd, node_extend(&latest.old, count), count, latest.at);
  const uint8_t flipped = (uint8_t)latest.old.data[0] ^ latest.mask;
  if (latest.mask != 0)
    (void)!pwrite(c->fd, &flipped, 1, latest.at);
  else
    (void)!ftruncate(c->fd, latest.at);
  return c;
}

void damage_apply(struct disk_damage damage)
{
  const struct content *c = damage.kind == DISK_REPAIR ? repair() : spoil(damage);
  if (c != NULL)
    notes_add(TURN_NOTE_DAMAGE, tree_path_of(c));
}
