/* A library for LD_PRELOAD whose clocks advance only while the program waits.
 *
 * Under callgrind a node is so slow that it counts as overloaded, and its work then depends on the
 * machine's speed. With these clocks it does the work of a node that keeps up. */
#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { SECOND_NS = 1000000000 };

static struct timespec now = {.tv_sec = 1767225600};

/* The C library's headers give the parameters reserved names. */
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)

int clock_gettime(clockid_t which, struct timespec *result)
{
  (void)which;
  *result = now;
  return 0;
}

/* table.sort chooses its pivots with these two. */
clock_t clock(void)
{
  return 0;
}

time_t time(time_t *result)
{
  if (result != NULL)
    *result = now.tv_sec;
  return now.tv_sec;
}

int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *timeout, const sigset_t *mask)
{
  struct timespec left = *timeout; /* the kernel changes it */
  const int ready = (int)syscall(SYS_ppoll, fds, count, &left, mask, (size_t)(_NSIG / 8));
  if (ready == 0) {
    now.tv_nsec += timeout->tv_nsec;
    now.tv_sec += timeout->tv_sec + now.tv_nsec / SECOND_NS;
    now.tv_nsec %= SECOND_NS;
  }
  return ready;
}

// NOLINTEND(readability-inconsistent-declaration-parameter-name)
