#include "sim/observers/memory_watch.h"

#include "base/system.h"

#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { POLL_NS = 50 * 1000 * 1000, STACK_BYTES = 256 << 10, EXIT_COULD_NOT_RUN = 255 };

#ifdef __APPLE__
enum { MAXRSS_BYTES = 1 }; /* the unit of ru_maxrss */
#else
enum { MAXRSS_BYTES = 1024 };
#endif

static struct {
  pthread_mutex_t lock;
  bool is_started;
  uint64_t max_bytes;
  char text[1024];
  size_t length;
} watch = {.lock = PTHREAD_MUTEX_INITIALIZER};

static void *poll_memory(void *argument)
{
  for (;;) {
    const struct timespec pause = {0, POLL_NS};
    struct rusage usage = {};
    size_t written;
    (void)nanosleep(&pause, nullptr);
    (void)getrusage(RUSAGE_SELF, &usage);
    (void)pthread_mutex_lock(&watch.lock);
    if ((uint64_t)usage.ru_maxrss * MAXRSS_BYTES > watch.max_bytes) {
      (void)system_write(STDERR_FILENO, (struct slice){watch.text, watch.length}, &written);
      _exit(EXIT_COULD_NOT_RUN);
    }
    (void)pthread_mutex_unlock(&watch.lock);
  }
  return argument;
}

/* Starts the polling thread with all signals blocked, so that signals still go to the other
 * threads. Returns whether the thread has started. */
static int start(void)
{
  pthread_attr_t attributes;
  pthread_t thread;
  sigset_t all, before;
  if (pthread_attr_init(&attributes) != 0)
    return 0;
  (void)pthread_attr_setstacksize(&attributes, STACK_BYTES);
  (void)pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  (void)sigfillset(&all);
  (void)pthread_sigmask(SIG_SETMASK, &all, &before);
  const bool is_started = pthread_create(&thread, &attributes, poll_memory, nullptr) == 0;
  (void)pthread_sigmask(SIG_SETMASK, &before, nullptr);
  (void)pthread_attr_destroy(&attributes);
  return is_started;
}

void memory_watch(uint64_t max_bytes, struct slice message)
{
  (void)pthread_mutex_lock(&watch.lock);
  watch.max_bytes = max_bytes;
  watch.length = message.length < sizeof watch.text ? message.length : sizeof watch.text;
  memcpy(watch.text, message.data, watch.length);
  watch.is_started = watch.is_started || start();
  (void)pthread_mutex_unlock(&watch.lock);
}
