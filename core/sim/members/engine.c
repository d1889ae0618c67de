#include "sim/members/engine.h"

#include "base/system.h"
#include "sim/interrupt.h"
#include "sim/members/process.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
  QUICK_POLLS = 1000, /* polls before sleeping: most answers come faster than a wake-up */
  POLL_US = 100 * 1000,
  PINNED_TURNS = 2048
};

struct worker {
  struct process pipes; /* only the streams are used; there is no process */
  struct worker *next;  /* the next idle worker */
  struct engine *engine;
  pid_t engine_pid; /* differs from the engine's pid if the engine has since ended */
};

struct engine {
  struct process process;
  struct bytes program; /* its command line, and the ctime of the program's file */
  struct worker *idle;
  bool is_native;
  enum ending ending; /* why the engine last ended */
  uint64_t turns;
};

static thread_local struct engine engines[MEMBER_GROUPS];

static void discard(struct worker *w)
{
  process_kill(&w->pipes);
  free(w);
}

static void stop_engine(struct engine *engine)
{
  if (engine->process.pid != 0 && engine->is_native)
    process_finish(&engine->process); /* lets the engine reap its supervisors */
  else if (engine->process.pid != 0)
    process_kill(&engine->process);
  bytes_free(&engine->program);
  while (engine->idle != nullptr) {
    struct worker *w = engine->idle;
    engine->idle = w->next;
    discard(w);
  }
}

void engine_stop_all(void)
{
  for (int group = 0; group < MEMBER_GROUPS; group++)
    stop_engine(&engines[group]);
}

static void stop_engine_at_exit(void)
{
  (void)atexit(engine_stop_all);
}

/* Starts the engine, unless it already runs the same command line and version of the file. */
static int start_engine(struct engine *engine, char *const *words, struct error *e)
{
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  struct bytes program = {};
  struct stat file = {};
  (void)pthread_once(&once, stop_engine_at_exit);
  (void)stat(words[2], &file);
  int result = bytes_append(&program, &file.st_ctim, sizeof file.st_ctim);
  for (int i = 0; words[i] != nullptr; i++)
    result |= bytes_append(&program, words[i], strlen(words[i]) + 1);
  if (result == 0 && !slice_equal(bytes_slice(&program), bytes_slice(&engine->program))) {
    stop_engine(engine);
    result = process_start(&engine->process, words, e);
  }
  bytes_free(&engine->program);
  engine->program = program;
  return result;
}

/* Creates and opens a named pipe, whose other end the engine opens. Fails with EMFILE when few
 * descriptors are left, because the simulator needs some to write the results of the run. */
static int open_pipe(const char *name)
{
  enum { SPARE_DESCRIPTORS = 16 };
  const long limit = sysconf(_SC_OPEN_MAX);
  const int fd = mkfifo(name, 0600) == 0 ? open(name, O_RDWR | O_NONBLOCK | O_CLOEXEC) : -1;
  if (fd < 0 || limit < 0 || fd < limit - SPARE_DESCRIPTORS)
    return fd;
  (void)close(fd);
  errno = EMFILE;
  return -1;
}

/* Removes the ending code from the start of an engine's error message, and returns that code.
 * Returns ENDING_ENGINE if the message has no code. */
static enum ending take_code(struct slice *why)
{
  if (why->length < 2 || why->data[0] != TURN_CODE_FOLLOWS)
    return ENDING_ENGINE;
  const enum ending code = (enum ending)why->data[1];
  *why = (struct slice){why->data + 2, why->length - 2};
  return code;
}

int engine_send(struct worker *w, struct slice turn)
{
  const int result = process_feed(&w->pipes, turn);
  (void)process_flush(&w->pipes);
  return result;
}

int engine_read(struct worker *w, size_t count, struct slice *bytes, struct error *e)
{
  struct engine *engine = w->engine;
  const int quick_polls =
    engine->is_native ? 0 : QUICK_POLLS; /* spinning would take the processor from a supervisor */
  for (int polls = 0; !lines_take(&w->pipes.lines[PROCESS_OUT], count, bytes); polls++) {
    struct pollfd fds[PROCESS_FDS + 1];
    struct pollfd *engine_stderr = &fds[PROCESS_FDS];
    process_list(&w->pipes, fds);
    *engine_stderr = (struct pollfd){.fd = engine->process.from[PROCESS_ERR], .events = POLLIN};
    if (w->engine_pid != engine->process.pid)
      return error_set(e, "its engine has ended");
    if (system_poll(fds, PROCESS_FDS + 1, polls < quick_polls ? 0 : POLL_US) == 0)
      (void)sched_yield();
    (void)process_flush(&w->pipes);
    if (fds[PROCESS_OUT].revents != 0) {
      (void)process_read(&w->pipes, PROCESS_OUT);
    } else if (interrupt_came() ||
               (engine_stderr->revents != 0 && process_read(&engine->process, PROCESS_ERR) == -1)) {
      /* If the engine has written an error message, lines_next replaces this default with it. */
      struct slice why = slice_of(interrupt_came()    ? "interrupted"
                                  : engine->is_native ? "its supervisor was killed"
                                                      : "Node.js was killed");
      (void)lines_next(&engine->process.lines[PROCESS_ERR], &why);
      engine->ending = take_code(&why);
      error_set(e, "%.*s", (int)why.length, why.data);
      stop_engine(engine);
      return -1;
    }
  }
  return 0;
}

enum ending engine_ending(int group)
{
  return engines[group].ending;
}

int engine_choose_processor(struct worker *w, enum turn_todo todo)
{
  struct engine *engine = w->engine;
  if (engine->is_native && (todo == TURN_START || todo == TURN_RUN || todo == TURN_KERNEL) &&
      ++engine->turns % PINNED_TURNS != 0)
    return system_stay();
  system_roam();
  return -1;
}

void engine_unpin(void)
{
  system_roam();
}

/* Asks the engine to start a worker that uses the named pipes `to` and `from`. Returns 0, or -1 on
 * out of memory. */
static int request_worker(struct engine *engine, const char *to, const char *from)
{
  struct bytes line = {};
  int result = bytes_format(&line, "%s %s ", to, from);
  if (result == 0 && !engine->is_native)
    result = turn_describe(&line);
  if (result == 0)
    result = process_feed(&engine->process, bytes_slice(&line));
  bytes_free(&line);
  return result;
}

/* Opens the pipes of a new worker, and waits until it is ready. Returns 0, or -1 with `e` filled. */
static int connect_worker(struct worker *w, const char *to, const char *from, struct error *e)
{
  struct slice ready;
  w->pipes = (struct process){.in = open_pipe(to), .from = {-1, -1}};
  lines_init(&w->pipes.lines[PROCESS_OUT], PROCESS_LINE_BYTES);
  if (w->pipes.in < 0 || (w->pipes.from[PROCESS_OUT] = open_pipe(from)) < 0) {
    w->engine->ending = ENDING_NOT_STARTED;
    return error_set(e, "the simulator cannot make a pipe in " P_tmpdir ": %s%s", strerror(errno),
                     errno == EMFILE ? "; raise the limit with ulimit -n" : "");
  }
  if (request_worker(w->engine, to, from) != 0)
    return error_set(e, "out of memory");
  (void)process_flush(&w->engine->process);
  return engine_read(w, 1, &ready, e);
}

struct worker *engine_take_worker(const struct member *m, struct error *e)
{
  struct engine *engine = &engines[m->group];
  engine->ending = ENDING_ENGINE;
  if (start_engine(engine, m->words, e) != 0)
    return nullptr;
  engine->is_native = m->is_native;
  struct worker *w = engine->idle;
  if (w != nullptr) {
    engine->idle = w->next;
    return w;
  }
  char to[64], from[64];
  w = calloc(1, sizeof *w);
  (void)snprintf(to, sizeof to, P_tmpdir "/hearsay-%d-%p-to", (int)getpid(), (void *)w);
  (void)snprintf(from, sizeof from, P_tmpdir "/hearsay-%d-%p-from", (int)getpid(), (void *)w);
  if (w == nullptr) {
    error_set(e, "out of memory");
    return nullptr;
  }
  w->engine = engine;
  w->engine_pid = engine->process.pid;
  const int result = connect_worker(w, to, from, e);
  (void)unlink(to);
  (void)unlink(from);
  if (result == 0)
    return w;
  discard(w);
  return nullptr;
}

void engine_release_worker(struct worker *w)
{
  struct engine *engine = w->engine;
  w->next = engine->idle;
  if (w->engine_pid == engine->process.pid)
    engine->idle = w;
  else
    discard(w);
}
