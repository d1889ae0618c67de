/* A separate thread polls the deadline. So setting a deadline needs no system call, which matters
 * on the path of a message. */
#include "live/unblock.h"

#include "base/system.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/ioctl.h>

enum { LOOK_MS = 250, PROGRESS_US = 5 * 1000 * 1000 };

static _Atomic int64_t due_us = INT64_MAX;
static _Atomic int socket_fd = -1;
static pthread_t watched;

static void do_nothing(int number)
{
  (void)number;
}

static void *watch(void *unused)
{
  int unsent = 0;
  int64_t spared_until_us = 0;
  for (;;) {
    (void)poll(nullptr, 0, LOOK_MS);
    const int64_t now_us = system_clock_us(CLOCK_MONOTONIC);
    const int fd = socket_fd, unsent_before = unsent;
    if (fd < 0 || ioctl(fd, TIOCOUTQ, &unsent) != 0)
      spared_until_us = 0;
    else if (unsent != unsent_before)
      spared_until_us = now_us + PROGRESS_US;
    if (now_us >= due_us && now_us >= spared_until_us)
      (void)pthread_kill(watched, SIGURG);
  }
  return unused;
}

int unblock_start(void)
{
  static bool is_started;
  struct sigaction action = {.sa_handler = do_nothing}; /* without SA_RESTART */
  pthread_t thread;
  if (is_started)
    return 0;
  (void)sigemptyset(&action.sa_mask);
  (void)sigaction(SIGURG, &action, nullptr);
  watched = pthread_self();
  const int failure = pthread_create(&thread, nullptr, watch, nullptr);
  is_started = failure == 0;
  return is_started ? pthread_detach(thread) : failure;
}

void unblock_at(int64_t deadline_us, int fd)
{
  socket_fd = fd;
  due_us = deadline_us;
}

void unblock_never(void)
{
  due_us = INT64_MAX;
  socket_fd = -1;
}
