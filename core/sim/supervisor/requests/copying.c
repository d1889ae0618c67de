#include "sim/supervisor/requests/copying.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/syscall.h>

static struct copying read_call(long number, const long a[6])
{
  if (number == SYS_sendfile)
    return (struct copying){COPYING_SENDFILE,
                            {.d.fd = (int)a[1], .offset_at = a[2]},
                            {.d.fd = (int)a[0]},
                            (size_t)a[3],
                            0};
  if (number == SYS_tee)
    return (struct copying){
      COPYING_TEE, {.d.fd = (int)a[0]}, {.d.fd = (int)a[1]}, (size_t)a[2], (unsigned)a[3]};
  return (struct copying){number == SYS_splice ? COPYING_SPLICE : COPYING_FILE_RANGE,
                          {.d.fd = (int)a[0], .offset_at = a[1]},
                          {.d.fd = (int)a[2], .offset_at = a[3]},
                          (size_t)a[4],
                          (unsigned)a[5]};
}

static int open_side(struct thread *t, struct copying_side *s, int events)
{
  s->d = descriptors_find(t, s->d.fd, events);
  if (s->d.copy < 0)
    return -EBADF;
  return s->offset_at != 0 ? tracee_peek(t, s->offset_at, &s->offset, sizeof s->offset) : 0;
}

int copying_decode(struct thread *t, struct copying *c)
{
  *c = read_call(t->number, t->args);
  const int error = open_side(t, &c->from, POLLIN);
  return error != 0 ? error : open_side(t, &c->to, POLLOUT);
}
