#include "process/sync_thread.h"

#include "base/system.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

/* Starts a thread that leaves all signals to the node. Returns 0, or errno. */
static int spawn(pthread_t *thread, void *(*run)(void *), void *ctx)
{
  sigset_t all, before;
  (void)sigfillset(&all);
  (void)pthread_sigmask(SIG_SETMASK, &all, &before);
  const int result = pthread_create(thread, nullptr, run, ctx);
  (void)pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return result;
}

static void *sync_in_thread(void *ctx)
{
  struct sync_thread *t = ctx;
  for (;;) {
    (void)pthread_mutex_lock(&t->lock);
    while (!t->must_sync && !t->must_end)
      (void)pthread_cond_wait(&t->has_order, &t->lock);
    const bool syncs = t->must_sync;
    if (syncs)
      t->outcome = t->sync(t->ctx);
    t->must_sync = false;
    (void)pthread_mutex_unlock(&t->lock);
    if (!syncs)
      return nullptr;
    (void)!write(t->all->signal_fd, &ctx, sizeof ctx);
  }
}

static void order(struct sync_thread *t, bool *flag)
{
  (void)pthread_mutex_lock(&t->lock);
  *flag = true;
  (void)pthread_mutex_unlock(&t->lock);
  (void)pthread_cond_signal(&t->has_order);
}

/* Returns 0, or errno. */
static int start(struct sync_thread *t)
{
  (void)pthread_mutex_init(&t->lock, nullptr);
  (void)pthread_cond_init(&t->has_order, nullptr);
  const int result = spawn(&t->thread, sync_in_thread, t);
  t->has_started = result == 0;
  return result;
}

/* A sync that follows the previous one this closely is for changes that have waited for that one. */
enum { GAP_US = 50000 };

int sync_thread_begin(struct sync_thread *t, struct error *e)
{
  struct all_syncs *all = t->all;
  int fds[2];
  if (all->ready_fd < 0) {
    if (system_pipe(fds, O_NONBLOCK, 0) != 0)
      return error_set(e, "cannot make a pipe: %s", strerror(errno));
    all->ready_fd = fds[0];
    all->signal_fd = fds[1];
  }
  const int result = t->has_started ? 0 : start(t);
  if (result != 0)
    return error_set(e, "cannot start a thread: %s", strerror(result));
  t->is_under_way = true;
  const int64_t now_us = system_clock_us(CLOCK_MONOTONIC);
  t->awaited_us = t->ended_us != 0 && now_us - t->ended_us < GAP_US ? t->began_us : now_us;
  t->began_us = now_us;
  t->earlier = all->under_way;
  all->under_way = t;
  order(t, &t->must_sync);
  return 0;
}

static void forget_sync(struct sync_thread *t)
{
  struct sync_thread **link = &t->all->under_way;
  while (*link != t)
    link = &(*link)->earlier;
  *link = t->earlier;
  t->is_under_way = false;
  t->ended_us = system_clock_us(CLOCK_MONOTONIC);
}

bool sync_thread_end(struct sync_thread *t)
{
  if (t->has_started) {
    order(t, &t->must_end);
    (void)pthread_join(t->thread, nullptr);
    (void)pthread_cond_destroy(&t->has_order);
    (void)pthread_mutex_destroy(&t->lock);
  }
  if (!t->is_under_way)
    return false;
  forget_sync(t); /* but its address is in the pipe */
  return true;
}

static void *close_in_thread(void *fd)
{
  (void)close((int)(intptr_t)fd);
  return nullptr;
}

void sync_thread_close(int fd)
{
  pthread_t thread;
  if (spawn(&thread, close_in_thread, (void *)(intptr_t)fd) == 0)
    (void)pthread_detach(thread);
  else
    (void)close(fd);
}

/* One read only: a callback may start a sync that ends at once, and the node needs its turn. */
static bool complete_some(struct all_syncs *all)
{
  void *ready[64];
  const ssize_t bytes = read(all->ready_fd, ready, sizeof ready);
  for (ssize_t i = 0; i < bytes / (ssize_t)sizeof *ready; i++) {
    struct sync_thread *t = ready[i];
    struct sync_outcome outcome = {};
    if (t->is_under_way) { /* otherwise the thread has ended, and so has its lock */
      (void)pthread_mutex_lock(&t->lock);
      outcome = t->outcome;
      (void)pthread_mutex_unlock(&t->lock);
      forget_sync(t);
    }
    t->ended(t->ctx, outcome);
  }
  return bytes > 0;
}

void all_syncs_init(struct all_syncs *all)
{
  *all = (struct all_syncs){.ready_fd = -1, .signal_fd = -1};
}

void all_syncs_free(struct all_syncs *all)
{
  if (all->ready_fd >= 0) {
    while (complete_some(all)) {
    }
    (void)close(all->ready_fd);
    (void)close(all->signal_fd);
  }
}

void all_syncs_complete(struct all_syncs *all)
{
  (void)complete_some(all);
}

int64_t all_syncs_since_us(const struct all_syncs *all)
{
  int64_t since_us = INT64_MAX;
  for (const struct sync_thread *t = all->under_way; t != nullptr; t = t->earlier)
    if (t->awaited_us < since_us)
      since_us = t->awaited_us;
  return since_us;
}
