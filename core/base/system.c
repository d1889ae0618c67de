#include "base/system.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <unistd.h>

#ifdef __linux__
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#ifndef sigev_notify_thread_id
#define sigev_notify_thread_id _sigev_un._tid
#endif
static thread_local timer_t timer;
static thread_local int home = -1;     /* the processor at which the thread stays */
static thread_local cpu_set_t allowed; /* before that */
#else
#include <sys/select.h>
#include <sys/time.h>
#endif

int64_t system_clock_us(clockid_t clock)
{
  struct timespec t;
  (void)clock_gettime(clock, &t); /* cannot fail with these clocks */
  return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

#ifndef __linux__
static int wait_with_poll(struct pollfd *fds, nfds_t count, int64_t timeout_us)
{
  const int64_t ms = timeout_us / 1000 + (timeout_us % 1000 != 0);
  return poll(fds, count, ms < INT_MAX ? (int)ms : INT_MAX);
}

/* On macOS, poll(2) calls a device such as a terminal invalid, and never reports the end of a named
 * fifo. select(2) handles both. It cannot take a high or a closed descriptor, so poll gets those. */
static int wait_with_select(struct pollfd *fds, nfds_t count, int64_t timeout_us)
{
  fd_set reads, writes;
  FD_ZERO(&reads);
  FD_ZERO(&writes);
  for (nfds_t i = 0; i < count; i++) {
    if (fds[i].fd >= FD_SETSIZE)
      return wait_with_poll(fds, count, timeout_us);
    if (fds[i].fd >= 0 && (fds[i].events & POLLIN))
      FD_SET(fds[i].fd, &reads);
    if (fds[i].fd >= 0 && (fds[i].events & POLLOUT))
      FD_SET(fds[i].fd, &writes);
  }
  enum { LONGEST_S = 86400 }; /* select refuses years */
  struct timeval timeout = {timeout_us / 1000000 < LONGEST_S ? timeout_us / 1000000 : LONGEST_S,
                            (suseconds_t)(timeout_us % 1000000)};
  if (select(FD_SETSIZE, &reads, &writes, nullptr, &timeout) < 0)
    return errno == EINTR ? -1 : wait_with_poll(fds, count, timeout_us);
  int ready = 0;
  for (nfds_t i = 0; i < count; i++) {
    fds[i].revents = 0;
    if (fds[i].fd >= 0 && FD_ISSET(fds[i].fd, &reads))
      fds[i].revents |= POLLIN;
    if (fds[i].fd >= 0 && FD_ISSET(fds[i].fd, &writes))
      fds[i].revents |= POLLOUT;
    ready += fds[i].revents != 0;
  }
  return ready;
}
#endif

int system_poll(struct pollfd *fds, nfds_t count, int64_t timeout_us)
{
  timeout_us = timeout_us < 0 ? 0 : timeout_us;
#ifdef __linux__
  struct timespec timeout = {timeout_us / 1000000, timeout_us % 1000000 * 1000};
  return ppoll(fds, count, &timeout, nullptr);
#else
  return wait_with_select(fds, count, timeout_us);
#endif
}

int system_write(int fd, struct slice data, size_t *written)
{
  for (*written = 0; *written < data.length;) {
    ssize_t n = write(fd, data.data + *written, data.length - *written);
    if (n > 0)
      *written += (size_t)n;
    else if (n == 0 || errno != EINTR)
      return n == 0 ? EIO : errno;
  }
  return 0;
}

int system_sync(int fd)
{
#ifdef F_FULLFSYNC
  if (fcntl(fd, F_FULLFSYNC, 0) != -1)
    return 0;
  if (errno != ENOTSUP && errno != ENOTTY && errno != EINVAL)
    return -1; /* a real failure, which fsync might hide; else the file system lacks the call */
#endif
  return fsync(fd);
}

int system_pipe(int ends[2], int read_flags, int write_flags)
{
  int has_failed = pipe(ends) != 0 || fcntl(ends[0], F_SETFD, FD_CLOEXEC) != 0 ||
                   fcntl(ends[1], F_SETFD, FD_CLOEXEC) != 0 ||
                   fcntl(ends[0], F_SETFL, read_flags) != 0 ||
                   fcntl(ends[1], F_SETFL, write_flags) != 0;
  return has_failed ? -1 : 0;
}

void system_end_with_parent(void)
{
#ifdef __linux__
  (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
}

int system_stay(void)
{
#ifdef __linux__
  if (home >= 0)
    return home;
  cpu_set_t one;
  const int here = sched_getcpu();
  if (here < 0 || here >= CPU_SETSIZE || sched_getaffinity(0, sizeof allowed, &allowed) != 0)
    return -1;
  CPU_ZERO(&one);
  CPU_SET((size_t)here, &one);
  if (sched_setaffinity(0, sizeof one, &one) == 0)
    home = here;
  return home;
#else
  return -1;
#endif
}

void system_roam(void)
{
#ifdef __linux__
  if (home >= 0)
    (void)sched_setaffinity(0, sizeof allowed, &allowed);
  home = -1;
#endif
}

int system_processors(void)
{
#ifdef __linux__
  if (home >= 0 || sched_getaffinity(0, sizeof allowed, &allowed) == 0)
    return CPU_COUNT(&allowed);
#endif
  const long online = sysconf(_SC_NPROCESSORS_ONLN);
  return online < 1 ? 1 : (int)online;
}

void system_start_ticks(void)
{
#ifdef __linux__
  struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGVTALRM};
  const struct itimerspec every_second = {{1, 0}, {1, 0}};
  event.sigev_notify_thread_id = (pid_t)syscall(SYS_gettid);
  if (timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer) == 0)
    (void)timer_settime(timer, 0, &every_second, nullptr);
#elif !defined __EMSCRIPTEN__ /* its timers cannot interrupt a call, and keep the program alive */
  const struct itimerval every_second = {{1, 0}, {1, 0}};
  (void)setitimer(ITIMER_VIRTUAL, &every_second, nullptr);
#endif
}

void system_stop_ticks(void)
{
#ifdef __linux__ /* on other systems all threads share the timer */
  (void)timer_delete(timer);
#endif
}
