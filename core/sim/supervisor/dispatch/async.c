/* io_submit and related calls. Each request completes before io_submit returns, as in Linux for a
 * file without direct I/O. So it is subject to the node's disk and its faults, like any other
 * write. */
#include "sim/supervisor/dispatch/dispatch.h"

#include "sim/supervisor/files/files.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { MAX_EVENTS = 65536 };

static struct context {
  struct context *next;
  const struct process *process;
  int programs; /* process->programs when the context was created */
  long
    id; /* the address of an empty page. Libraries look for a ring there, and then make the call */
  struct bytes events; /* of struct io_event */
} *contexts;

/* Returns the link to the context in the first argument, or a link to NULL. */
static struct context **find(const struct thread *t)
{
  struct context **at = &contexts;
  while (*at != nullptr && ((*at)->id != t->args[0] || (*at)->process != t->process ||
                            (*at)->programs != t->process->programs))
    at = &(*at)->next;
  return at;
}

static void release(struct context **at)
{
  struct context *c = *at;
  *at = c->next;
  bytes_free(&c->events);
  free(c);
}

static void wake_waiters(const struct context *c)
{
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->number == SYS_io_getevents && *find(t) == c)
      t->is_parked = false;
  }
}

void async_reset(void)
{
  while (contexts != nullptr)
    release(&contexts);
}

long call_io_setup(struct thread *t)
{
  const unsigned capacity = (unsigned)t->args[0];
  const long id_at = t->args[1];
  long id;
  if (tracee_peek(t, id_at, &id, sizeof id) != 0)
    return -EFAULT;
  if (id != 0 || capacity == 0)
    return -EINVAL;
  if (capacity > MAX_EVENTS)
    return -EAGAIN;
  id = inject_call(t, SYS_mmap,
                   (long[6]){0, tracee_page_bytes(), PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1});
  if (id < 0)
    return id;
  (void)tracee_poke(t, id_at, &id, sizeof id);
  struct context *c = node_need(malloc(sizeof *c));
  *c = (struct context){contexts, t->process, t->process->programs, id, {}};
  contexts = c;
  return 0;
}

long call_io_destroy(struct thread *t)
{
  struct context **at = find(t);
  if (*at == nullptr)
    return -EINVAL;
  wake_waiters(*at);
  (void)inject_call(t, SYS_munmap, (long[6]){(*at)->id, tracee_page_bytes()});
  release(at);
  return 0;
}

/* --- requests ----------------------------------------------------------- */

/* Returns the error with which io_submit itself rejects a request, or 0. */
static int check(const struct iocb *r, const struct descriptor *d)
{
  const int access = fcntl(d->copy, F_GETFL) & O_ACCMODE;
  if (d->copy < 0)
    return -EBADF;
  if (r->aio_rw_flags & RWF_NOWAIT) /* as on most file systems without direct I/O */
    return -EOPNOTSUPP;
  if (r->aio_offset < 0)
    return -EINVAL;
  switch (r->aio_lio_opcode) {
  case IOCB_CMD_PREAD:
  case IOCB_CMD_PREADV:
    return access == O_WRONLY ? -EBADF : 0;
  case IOCB_CMD_PWRITE:
  case IOCB_CMD_PWRITEV:
    return access == O_RDONLY ? -EBADF : 0;
  case IOCB_CMD_FSYNC:
  case IOCB_CMD_FDSYNC:
    return 0;
  case IOCB_CMD_POLL:
    return notes_refuse(EINVAL, "called io_submit for IOCB_CMD_POLL");
  default:
    return -EINVAL;
  }
}

/* Does a request as fsync, preadv2 or pwritev2 would. */
static long perform(struct thread *t, const struct iocb *r, const struct descriptor *d)
{
  const int code = r->aio_lio_opcode, is_read = code == IOCB_CMD_PREAD || code == IOCB_CMD_PREADV;
  if (t->sync.is_waiting)
    return syncs_await(t);
  if (code == IOCB_CMD_FSYNC || code == IOCB_CMD_FDSYNC)
    return syncs_begin(t, d, code == IOCB_CMD_FDSYNC);
  const long offset = S_ISREG(d->file.st_mode) ? r->aio_offset : TRANSFER_AT_POSITION;
  long args[6] = {d->fd, (long)r->aio_buf, (long)r->aio_nbytes, offset, 0, r->aio_rw_flags};
  if (code == IOCB_CMD_PREAD || code == IOCB_CMD_PWRITE) {
    const struct iovec part = {(void *)r->aio_buf, r->aio_nbytes};
    args[1] = shared_pages_lend_at(0, &part, sizeof part);
    args[2] = 1;
  }
  struct transfer x;
  const int error =
    transfer_decode(t, decode_vector_flags, is_read ? SYS_preadv2 : SYS_pwritev2, args, &x);
  if (error != 0)
    return error;
  descriptors_forget(t);
  return transfer_complete(t, &x, is_read ? dispatch_read(t, &x) : dispatch_write(t, &x));
}

static void notify(struct thread *t, int eventfd)
{
  static const uint64_t one = 1;
  const struct descriptor d = descriptors_find(t, eventfd, 0);
  const int flags = descriptors_unblock(d.copy);
  (void)!write(d.copy, &one, sizeof one);
  descriptors_restore(d.copy, flags);
  node.must_poll = true;
}

/* Performs one request. Returns 0 once its event is queued, and otherwise CALL_PARK or -errno. */
static long submit(struct thread *t, struct context *c, long pointer_at)
{
  struct iocb r;
  long at;
  if (tracee_peek(t, pointer_at, &at, sizeof at) != 0 || tracee_peek(t, at, &r, sizeof r) != 0)
    return -EFAULT;
  if (c->events.length >= MAX_EVENTS * sizeof(struct io_event))
    return -EAGAIN;
  const struct descriptor d = descriptors_find(t, (int)r.aio_fildes, 0);
  const int error = !t->sync.is_waiting ? check(&r, &d) : 0;
  const long result = error != 0 ? error : perform(t, &r, &d);
  if (error != 0 || result == CALL_PARK)
    return result;
  const struct io_event event = {r.aio_data, (uint64_t)at, result == CALL_RESTART ? -EINTR : result,
                                 0};
  memcpy(node_extend(&c->events, sizeof event), &event, sizeof event);
  if (r.aio_flags & IOCB_FLAG_RESFD)
    notify(t, (int)r.aio_resfd);
  wake_waiters(c);
  wait_next_request(t);
  return 0;
}

long call_io_submit(struct thread *t)
{
  struct context *c = *find(t);
  const long count = t->args[1], list_at = t->args[2];
  long result = c == nullptr || count < 0 ? -EINVAL : 0;
  while (result == 0 && t->batch.done < count)
    result = submit(t, c, list_at + (long)(t->batch.done * sizeof(long)));
  if (result == CALL_PARK)
    return result;
  t->sync.is_waiting = false; /* another thread may have destroyed the context during a sync */
  return t->batch.done > 0 ? t->batch.done : result;
}

long call_io_getevents(struct thread *t)
{
  struct context *c = *find(t);
  const long min = t->args[1], max = t->args[2], events_at = t->args[3], timeout_at = t->args[4];
  if (c == nullptr || min < 0 || max < min)
    return -EINVAL;
  const int error = wait_read_timeout(t, timeout_at, 1, WAIT_RELATIVE);
  if (error != 0)
    return error;
  const long ready = (long)(c->events.length / sizeof(struct io_event));
  if (min == 0)
    t->deadline = node.clock->now;
  if (ready < min || ready == 0) {
    const long result = wait_or(t, 0, -EINTR);
    if (result == CALL_PARK || ready == 0)
      return result;
  }
  const long count = ready < max ? ready : max;
  if (tracee_poke(t, events_at, c->events.data, (size_t)count * sizeof(struct io_event)) != 0)
    return -EFAULT;
  bytes_consume(&c->events, (size_t)count * sizeof(struct io_event));
  return count;
}
