#include "sim/supervisor/requests/region.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>

int region_read(const struct thread *t, struct region r, void *to, size_t min, size_t max)
{
  if (r.size < (int)min)
    return -EINVAL;
  return tracee_peek(t, r.at, to, (size_t)r.size < max ? (size_t)r.size : max) != 0 ? -EFAULT
                                                                                    : r.size;
}

/* Returns the bytes that fitted, or -errno. */
static int fill(const struct thread *t, struct region r, const void *value, size_t size)
{
  int room;
  if (tracee_peek(t, r.size_at, &room, sizeof room) != 0)
    return -EFAULT;
  if (room < 0)
    return -EINVAL;
  const size_t count = (size_t)room < size ? (size_t)room : size;
  return tracee_poke(t, r.at, value, count) != 0 ? -EFAULT : (int)count;
}

int region_write(const struct thread *t, struct region r, const void *value, size_t size)
{
  const int count = fill(t, r, value, size);
  return count < 0 ? count : tracee_poke(t, r.size_at, &count, sizeof count);
}

int region_write_address(const struct thread *t, struct region r, const void *value, size_t size)
{
  if (r.at == 0)
    return 0;
  const int count = fill(t, r, value, size), whole = (int)size;
  return count < 0 ? count : tracee_poke(t, r.size_at, &whole, sizeof whole);
}
