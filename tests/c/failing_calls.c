#include "failing_calls.h"

#include "fake_clock.h"
#include "unit.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>
#include <time.h>
#include <unistd.h>

struct syncs syncs;

/* Atomic because threads of the units read it too. */
static struct {
  atomic_llong left; /* calls that still succeed */
  atomic_int error;
  atomic_int is_for_all;
} plans[CALL_COUNT];

static atomic_int is_on;
static atomic_size_t most_bytes = SIZE_MAX;
static atomic_long count;

static void plan(enum failing_call call, long n, int error, int is_for_all)
{
  unit_need_wrapped_calls();
  plans[call].left = n;
  plans[call].error = error;
  plans[call].is_for_all = is_for_all;
  is_on = 1;
}

void failing_calls_set(enum failing_call call, long n, int error)
{
  plan(call, n, error, 0);
}

void failing_calls_set_all(enum failing_call call, long n, int error)
{
  plan(call, n, error, 1);
}

void failing_calls_shorten(size_t bytes)
{
  unit_need_wrapped_calls();
  most_bytes = bytes;
}

long failing_calls_off(void)
{
  is_on = 0;
  most_bytes = SIZE_MAX;
  for (int i = 0; i < CALL_COUNT; i++)
    plans[i].error = 0;
  return atomic_exchange(&count, 0);
}

#ifndef HEARSAY_NO_WRAP
/* Wrapped by the linker, as in failing_alloc.c. */
ssize_t __real_read(int fd, void *into, size_t size);
ssize_t __real_write(int fd, const void *from, size_t size);
int __real_system_poll(struct pollfd *fds, nfds_t count, int64_t timeout_us);
int __real_pipe(int ends[2]);
pid_t __real_fork(void);
int __real_fcntl(int fd, int command, ...);
pid_t __real_waitpid(pid_t pid, int *status, int options);
int __real_ftruncate(int fd, off_t length);
int __real_fsync(int fd);
int __real_rename(const char *from, const char *to);
ssize_t __wrap_read(int fd, void *into, size_t size);
ssize_t __wrap_write(int fd, const void *from, size_t size);
int __wrap_system_poll(struct pollfd *fds, nfds_t count, int64_t timeout_us);
int __wrap_pipe(int ends[2]);
pid_t __wrap_fork(void);
int __wrap_fcntl(int fd, int command, ...);
pid_t __wrap_waitpid(pid_t pid, int *status, int options);
int __wrap_ftruncate(int fd, off_t length);
int __wrap_fsync(int fd);
int __wrap_rename(const char *from, const char *to);

/* Returns whether the call has to fail, and then sets errno. */
static int fails(enum failing_call call)
{
  if (!is_on || plans[call].error == 0)
    return 0;
  long long left = atomic_fetch_sub(&plans[call].left, 1);
  if (left > 0 || (left < 0 && !plans[call].is_for_all))
    return 0;
  count++;
  errno = plans[call].error;
  return 1;
}

static size_t shorten(size_t size)
{
  if (size <= most_bytes)
    return size;
  count++;
  return most_bytes;
}

ssize_t __wrap_read(int fd, void *into, size_t size)
{
  return fails(CALL_READ) ? -1 : __real_read(fd, into, shorten(size));
}

ssize_t __wrap_write(int fd, const void *from, size_t size)
{
  return fails(CALL_WRITE) ? -1 : __real_write(fd, from, shorten(size));
}

int __wrap_system_poll(struct pollfd *fds, nfds_t fd_count, int64_t timeout_us)
{
  const int ready = fails(CALL_POLL) ? -1 : __real_system_poll(fds, fd_count, timeout_us);
  if (ready == 0)
    fake_clock_advance(timeout_us);
  return ready;
}

int __wrap_pipe(int ends[2])
{
  return fails(CALL_PIPE) ? -1 : __real_pipe(ends);
}

pid_t __wrap_fork(void)
{
  return fails(CALL_FORK) ? -1 : __real_fork();
}

int __wrap_fcntl(int fd, int command, ...)
{
  va_list args;
  va_start(args, command);
  int argument = command == F_GETFL || command == F_GETFD ? 0 : va_arg(args, int);
  va_end(args);
  return fails(CALL_FCNTL) ? -1 : __real_fcntl(fd, command, argument);
}

pid_t __wrap_waitpid(pid_t pid, int *status, int options)
{
  return fails(CALL_WAIT) ? -1 : __real_waitpid(pid, status, options);
}

int __wrap_ftruncate(int fd, off_t length)
{
  return fails(CALL_TRUNCATE) ? -1 : __real_ftruncate(fd, length);
}

int __wrap_fsync(int fd)
{
  const struct timespec pause = {0, 1000L * syncs.delay_us};
  syncs.running++;
  syncs.begun++;
  if (pause.tv_nsec > 0)
    (void)nanosleep(&pause, NULL);
  int result = fails(CALL_SYNC) ? -1 : __real_fsync(fd);
  syncs.running--;
  return result;
}

int __wrap_rename(const char *from, const char *to)
{
  return fails(CALL_RENAME) ? -1 : __real_rename(from, to);
}
#endif
