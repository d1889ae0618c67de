/* A library for LD_PRELOAD whose clocks advance only while the program waits.
 *
 * Under callgrind a node is so slow that it counts as overloaded, and its work then depends on the
 * machine's speed. With these clocks it does the work of a node that keeps up. The library also
 * replaces the other calls whose results would differ between two runs. */
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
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

/* The simulator's memory watch sleeps in a thread of its own. It would wake more often on a slower
 * machine, so here it never wakes. */
int nanosleep(const struct timespec *duration, struct timespec *left)
{
  (void)duration;
  (void)left;
  return pause();
}

/* The watchdog's timer counts CPU time, which stands still too. */
int timer_settime(timer_t timer, int flags, const struct itimerspec *value, struct itimerspec *old)
{
  (void)timer;
  (void)flags;
  (void)value;
  (void)old;
  return 0;
}

/* The simulator prints the CPU time that it has used, and the cost of that depends on the digits. */
int getrusage(__rusage_who_t who, struct rusage *usage)
{
  (void)who;
  *usage = (struct rusage){0};
  return 0;
}

/* Unique ids and incarnations are random whatever the seed, and their digits vary in cost. */
int getentropy(void *buffer, size_t length)
{
  memset(buffer, 1, length);
  return 0;
}

// NOLINTEND(readability-inconsistent-declaration-parameter-name)
