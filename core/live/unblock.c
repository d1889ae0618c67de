/* A thread polls the deadline, so that setting it costs no system call on the path of a message. */
#include "live/unblock.h"

#include "base/system.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>

enum { LOOK_MS = 250 };

static _Atomic int64_t due_us = INT64_MAX;
static pthread_t watched;

static void do_nothing(int number)
{
  (void)number;
}

static void *watch(void *unused)
{
  for (;;) {
    (void)poll(NULL, 0, LOOK_MS);
    if (system_clock_us(CLOCK_MONOTONIC) >= due_us)
      (void)pthread_kill(watched, SIGURG);
  }
  return unused;
}

int unblock_start(void)
{
  static int is_started;
  struct sigaction action = {.sa_handler = do_nothing}; /* without SA_RESTART */
  pthread_t thread;
  if (is_started)
    return 0;
  (void)sigemptyset(&action.sa_mask);
  (void)sigaction(SIGURG, &action, NULL);
  watched = pthread_self();
  const int failure = pthread_create(&thread, NULL, watch, NULL);
  is_started = failure == 0;
  return is_started ? pthread_detach(thread) : failure;
}

void unblock_at(int64_t deadline_us)
{
  due_us = deadline_us;
}

void unblock_never(void)
{
  due_us = INT64_MAX;
}
