#include "sim/supervisor/files/mapped.h"

#include "sim/supervisor/files/touched.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

enum { PAGE = VOLUME_PAGE };

static void copy_to_image(const struct content *c, off_t at, off_t end)
{
  char page[PAGE];
  while (at < end && (at = lseek(c->fd, at, SEEK_DATA)) >= 0 && at < end) {
    const ssize_t n = pread(c->fd, page, end - at < PAGE ? (size_t)(end - at) : PAGE, at);
    if (n <= 0)
      return;
    (void)!pwrite(c->image, page, (size_t)n, at);
    at += n;
  }
}

/* Copies the range of the latest write call into the image. This has to happen late, since we see a
 * write before the kernel performs it. */
static void update_image(struct content *c)
{
  if (c->stale_end == c->stale_at)
    return;
  (void)!ftruncate(c->image, lseek(c->fd, 0, SEEK_END));
  (void)fallocate(c->image, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, c->stale_at,
                  c->stale_end - c->stale_at);
  copy_to_image(c, c->stale_at, c->stale_end);
  c->stale_at = c->stale_end = 0;
}

/* Holes in the file are skipped, since they were never written. */
void mapped_compare(struct content *c, off_t at, off_t end)
{
  char now[PAGE], before[PAGE];
  if (c->image < 0)
    return;
  update_image(c);
  for (at -= at % PAGE; at < end && (at = lseek(c->fd, at, SEEK_DATA)) >= 0 && at < end;
       at += PAGE) {
    const ssize_t n = pread(c->fd, now, PAGE, at);
    if (n > 0 && pread(c->image, before, (size_t)n, at) == n &&
        memcmp(now, before, (size_t)n) != 0) {
      tree_need(volume_wrote(&tree_volume, &c->file, at, (struct slice){before, (size_t)n}));
      (void)!pwrite(c->image, now, (size_t)n, at);
    }
  }
}

void mapped_compare_touched(struct thread *t, struct content *c)
{
  if (c->image < 0)
    return;
  update_image(c);
  touched_visit(t, c, mapped_compare);
}

void mapped_begin(struct content *c)
{
  touched_forget(c);
  if (c->fd < 0 || c->image >= 0 || (c->image = memfd_create("hearsay-image", MFD_CLOEXEC)) < 0)
    return;
  (void)volume_blocks(&tree_volume, &c->file);
  (void)!ftruncate(c->image, lseek(c->fd, 0, SEEK_END));
  copy_to_image(c, 0, INT64_MAX);
}

void mapped_prepare_write(struct content *c, off_t at, off_t end)
{
  if (c->image < 0)
    return;
  mapped_compare(c, at, end);
  c->stale_at = at;
  c->stale_end = end;
}

void mapped_prepare_resize(struct content *c, off_t size, off_t new_size)
{
  if (c->image < 0 || new_size == size)
    return;
  mapped_compare(c, new_size, size);
  (void)!ftruncate(c->image, new_size);
}
