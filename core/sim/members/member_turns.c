/* A member of the cluster whose program runs in virtual time, one turn at a time. In a turn, the
 * program handles its input and runs until it waits again. An engine runs the program: Node.js for
 * WebAssembly (lua/sim/engines/wasm), or the supervisor for a native program (core/supervisor).
 *
 * Each simulator thread has one engine for each group of nodes that run the same program. The
 * engine has a worker for each node, which sleeps until the node's next turn. turn/turn.h describes
 * the protocol.
 *
 * A message or a timer begins a turn. We collect the turn's output at the same virtual instant,
 * after all other due events. So programs may run in parallel, and runs are still deterministic. */
#include "base/hash.h"
#include "base/system.h"
#include "sim/interrupt.h"
#include "sim/members/process.h"
#include "sim/world.h"
#include "turn/turn.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* --- the engine ----------------------------------------------------------------- */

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
  int is_native;
  enum ending ending; /* why the engine last ended */
  uint64_t turns;
};

static _Thread_local struct engine engines[MEMBER_GROUPS];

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
  while (engine->idle != NULL) {
    struct worker *w = engine->idle;
    engine->idle = w->next;
    discard(w);
  }
}

void member_stop_engine(void)
{
  for (int group = 0; group < MEMBER_GROUPS; group++)
    stop_engine(&engines[group]);
}

static void stop_engine_at_exit(void)
{
  (void)atexit(member_stop_engine);
}

/* Starts the engine, unless it already runs the same command line and version of the file. */
static int start_engine(struct engine *engine, char *const *words, struct error *e)
{
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  struct bytes program = {0};
  struct stat file = {0};
  (void)pthread_once(&once, stop_engine_at_exit);
  (void)stat(words[2], &file);
  int result = bytes_append(&program, &file.st_ctim, sizeof file.st_ctim);
  for (int i = 0; words[i] != NULL; i++)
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

/* Waits for the next `count` bytes from a worker. They are valid until the next call. Returns 0, or
 * -1 with `e` filled if the engine has ended or an interrupt came. */
static int read_answer(struct worker *w, size_t count, struct slice *bytes, struct error *e)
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

/* For a turn of a native program, pins this thread to its current processor and returns that
 * processor's number, so that the supervisor can move there too. The thread and the supervisor
 * never run at once, so a second processor would only add slow wake-ups. Now and then we unpin the
 * thread, so that the kernel can move it to a better processor. Returns -1 if the thread is not
 * pinned. */
static int choose_processor(struct engine *engine, enum turn_todo todo)
{
  if (engine->is_native && (todo == TURN_START || todo == TURN_RUN || todo == TURN_KERNEL) &&
      ++engine->turns % PINNED_TURNS != 0)
    return system_stay();
  system_roam();
  return -1;
}

void member_end_turns(void)
{
  system_roam();
}

/* Asks the engine to start a worker that uses the named pipes `to` and `from`. Returns 0, or -1 on
 * out of memory. */
static int request_worker(struct engine *engine, const char *to, const char *from)
{
  struct bytes line = {0};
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
  return read_answer(w, 1, &ready, e);
}

/* Returns an idle worker for a member, or starts a new worker. `m->words` holds two words that
 * start the engine, then the program and its arguments. Returns NULL with `e` filled on failure. */
static struct worker *take_worker(const struct member *m, struct error *e)
{
  struct engine *engine = &engines[m->group];
  engine->ending = ENDING_ENGINE;
  if (start_engine(engine, m->words, e) != 0)
    return NULL;
  engine->is_native = m->is_native;
  struct worker *w = engine->idle;
  if (w != NULL) {
    engine->idle = w->next;
    return w;
  }
  char to[64], from[64];
  w = calloc(1, sizeof *w);
  (void)snprintf(to, sizeof to, P_tmpdir "/hearsay-%d-%p-to", (int)getpid(), (void *)w);
  (void)snprintf(from, sizeof from, P_tmpdir "/hearsay-%d-%p-from", (int)getpid(), (void *)w);
  if (w == NULL) {
    error_set(e, "out of memory");
    return NULL;
  }
  w->engine = engine;
  w->engine_pid = engine->process.pid;
  const int result = connect_worker(w, to, from, e);
  (void)unlink(to);
  (void)unlink(from);
  if (result == 0)
    return w;
  discard(w);
  return NULL;
}

/* Releases a worker for reuse. Its program or its engine must have ended. */
static void release_worker(struct worker *w)
{
  struct engine *engine = w->engine;
  w->next = engine->idle;
  if (w->engine_pid == engine->process.pid)
    engine->idle = w;
  else
    discard(w);
}

/* --- the nodes ------------------------------------------------------------------------ */

struct program {
  struct member member;      /* must be first */
  struct event wake;         /* when the program wants to run */
  struct event answer;       /* collects the output; scheduled while a turn is open */
  struct worker *worker;     /* NULL if no pipe could be made, which ends the run */
  uint64_t starts;           /* how often the program has been started */
  uint64_t seed;             /* the random seed of the latest start */
  int64_t wake_us;           /* when the program wants to run, on its own clock */
  int waits_for_timer;       /* `wake` is in the future, so it counts as a timer */
  struct disk_damage damage; /* the damage to apply in a TURN_DAMAGE */
  const char *damaged;       /* the pattern of the files that it may affect */
  struct bytes turn;
};

/* Returns the current time on the member's own clock. */
static int64_t own_us(const struct member *m)
{
  return sim_clock_own_us(&m->clock, m->world->schedule.now_us);
}

/* Schedules the program's next wake-up, or cancels it while the node's endpoint is paused. */
static void schedule_wake(struct member *m)
{
  struct program *v = (struct program *)m;
  struct schedule *s = &m->world->schedule;
  v->waits_for_timer = v->wake_us > own_us(m);
  if (m->endpoint->is_paused)
    schedule_cancel(s, &v->wake);
  else
    schedule_at(s, &v->wake, sim_clock_world_us(&m->clock, v->wake_us));
}

/* Reschedules the wake-up after the clock's rate has changed. An open turn needs nothing here,
 * since its end schedules the next wake-up. */
static void follow_clock(struct member *m)
{
  const struct program *v = (struct program *)m;
  if (v->wake.item.sequence != 0 && v->wake_us > own_us(m) && m->is_running)
    schedule_wake(m);
}

/* Handles a pause or a resume. A paused program gets no turns, but a paused server still does, so
 * that its sockets keep working. A server also gets a turn at once, because its sockets may have
 * events for it when it resumes. */
static void pause_program(struct member *m)
{
  if (m->is_server)
    ((struct program *)m)->wake_us = own_us(m);
  schedule_wake(m);
}

/* Passes each whole line to a function. Returns what follows the last newline. */
static struct slice take_lines(struct member *m, struct slice rest,
                               void (*take)(struct member *, struct slice))
{
  const char *newline;
  while (rest.length > 0 && (newline = memchr(rest.data, '\n', rest.length)) != NULL) {
    const size_t length = (size_t)(newline - rest.data);
    take(m, (struct slice){rest.data, length});
    rest = (struct slice){newline + 1, rest.length - length - 1};
  }
  return rest;
}

/* Adds a note to the member's list. On out of memory, the note is silently dropped. */
static void keep_note(struct member *m, enum turn_note kind, const char *text)
{
  const size_t size = strlen(text) + 1;
  struct member_note *note = malloc(sizeof *note + size);
  if (note == NULL)
    return;
  *note = (struct member_note){m->notes, m->world->schedule.now_us, m->log.length, kind};
  memcpy(note->text, text, size);
  m->notes = note;
}

/* Returns the engine's notes, which follow the last newline of a turn's stderr. */
static struct slice notes_of(struct slice err)
{
  size_t start = err.length;
  while (start > 0 && err.data[start - 1] != '\n')
    start--;
  return (struct slice){err.data + start, err.length - start};
}

/* Processes the engine's notes about the disk. Call it before logging the turn's stderr, because a
 * stack trace there is not reported as a bug if a disk error came first. */
static void take_disk_notes(struct member *m, struct slice rest)
{
  const char *end;
  while (rest.length > 0 && (end = memchr(rest.data, '\0', rest.length)) != NULL) {
    if (rest.data[0] == TURN_NOTE_DISK && end >= rest.data + 3) {
      const unsigned call = (unsigned)(rest.data[1] - '0'),
                     outcome = (unsigned)(rest.data[2] - '0');
      const int had_failed = m->disk.has_failed;
      if (call < DISK_CALLS && outcome < DISK_OUTCOMES)
        world_take_disk_call(m, (enum disk_call)call, (enum disk_outcome)outcome, rest.data + 3);
      if (m->disk.has_failed && !had_failed)
        keep_note(m, TURN_NOTE_DISK, rest.data + 3);
    } else if (rest.data[0] == TURN_NOTE_EXIT && rest.data[1] != '0' + TURN_STAYS_DOWN &&
               m->disk.was_damaged) {
      (void)world_excuse(m); /* a restart will not help until the file is repaired */
    }
    rest = (struct slice){end + 1, rest.length - (size_t)(end + 1 - rest.data)};
  }
}

static void take_failure(struct member *m, enum ending code, const char *text)
{
  if (code != ENDING_EXITED || !world_excuse(m))
    world_blame(m, code, "%s", text);
}

static void take_notes(struct program *v, struct slice rest)
{
  const char *end;
  while (rest.length > 0 && (end = memchr(rest.data, '\0', rest.length)) != NULL) {
    if (rest.data[0] == TURN_NOTE_FAILURE && end > rest.data + 1)
      take_failure(&v->member, (enum ending)rest.data[1], rest.data + 2);
    else if (rest.data[0] == TURN_NOTE_SYNC)
      v->member.sync_count++;
    else if (rest.data[0] == TURN_NOTE_STALL)
      v->member.stall_count++;
    else if (rest.data[0] == TURN_NOTE_ZERO_TAIL)
      v->member.disk.zero_tails++;
    else if (rest.data[0] == TURN_NOTE_DISK_STEP)
      world_take_disk_step(&v->member, rest.data + 1);
    else if (end > rest.data && rest.data[0] != TURN_NOTE_DISK)
      keep_note(&v->member, (enum turn_note)rest.data[0], rest.data + 1);
    rest = (struct slice){end + 1, rest.length - (size_t)(end + 1 - rest.data)};
  }
}

/* Ends the open turn: waits for the worker's answer, processes its output, and schedules the next
 * wake-up. Returns 0, or -1 with `e` filled. */
static int end(struct program *v, struct error *e)
{
  struct member *m = &v->member;
  struct turn_answer answer;
  struct slice bytes;
  schedule_cancel(&m->world->schedule, &v->answer);
  if (v->worker == NULL)
    return 0;
  if (read_answer(v->worker, sizeof answer, &bytes, e) != 0)
    return -1;
  memcpy(&answer, bytes.data, sizeof answer);
  if (read_answer(v->worker, (size_t)answer.out_bytes + (size_t)answer.err_bytes, &bytes, e) != 0)
    return -1;
  const struct slice out = {bytes.data, (size_t)answer.out_bytes};
  world_take_unfinished(m, take_lines(m, out, world_take_line));
  const struct slice err = {out.data + out.length, (size_t)answer.err_bytes};
  take_disk_notes(m, notes_of(err));
  take_notes(v, take_lines(m, err, world_take_diagnostics));
  m->lost_writes += (uint64_t)answer.lost_writes;
  m->clock.wall_readings += (uint64_t)answer.wall_readings;
  m->clock.uses += (uint64_t)answer.clock_readings;
  if (answer.status >= 0 && !world_excuse(m)) {
    m->world->is_clean_exit |= m->world->ending == ENDING_NONE && answer.status == 0;
    world_blame(m, ENDING_EXITED, "exited with status %d", (int)answer.status);
  }
  /* Round up to whole microseconds, so that the program never wakes early. */
  v->wake_us = answer.wake_ns / 1000 + (answer.wake_ns % 1000 != 0);
  schedule_wake(m);
  return 0;
}

static void take_answer(struct event *self)
{
  struct program *v = (struct program *)((char *)self - offsetof(struct program, answer));
  struct error e;
  if (end(v, &e) != 0 && !interrupt_came())
    world_blame(&v->member, v->worker->engine->ending, "ended: %s", e.text);
}

static void end_open_turn(struct program *v)
{
  if (v->answer.item.sequence != 0)
    take_answer(&v->answer);
}

/* Returns an offset of under 1 us, which depends on the node, to add to its wall clock after a
 * restart. Nodes first start at different times, but a fault restarts several at one instant.
 * Without this offset, programs that seed their random numbers from the clock would choose the same
 * time-outs for ever. */
static int64_t restart_offset_ns(const struct program *v)
{
  return v->starts > 1 ? (int64_t)(v->member.endpoint->index % 1000) : 0;
}

/* Begins a turn, after ending any turn that is still open. `line` is the program's input, and may
 * be empty. */
static void begin(struct program *v, enum turn_todo todo, struct slice line)
{
  struct schedule *s = &v->member.world->schedule;
  if (v->worker == NULL)
    return;
  end_open_turn(v);
  v->member.turn_count += todo == TURN_RUN;
  if (todo == TURN_RUN && v->member.disk.has_given_up) {
    if (!v->member.is_server)
      return;
    todo = TURN_KERNEL;
  }
  const int64_t wall_us = sim_clock_wall_us(&v->member.clock, s->now_us);
  const struct slice rules = todo == TURN_DAMAGE
                               ? (struct slice){v->damaged, strlen(v->damaged) + 1}
                               : bytes_slice(&v->member.disk.rules);
  struct turn_head head = {.todo = todo,
                           .now_ns = own_us(&v->member) * 1000,
                           .wall_ns = wall_us * 1000 + restart_offset_ns(v),
                           .seed = todo == TURN_RUN ? v->member.stalls : v->seed,
                           .processor = choose_processor(v->worker->engine, todo),
                           .sync_ns = v->member.sync_us * 1000,
                           .is_inspected = v->member.world->is_inspected,
                           .rule_bytes = (int64_t)rules.length};
  if (todo == TURN_DAMAGE)
    head.damage = v->damage;
  schedule_cancel(s, &v->wake);
  v->turn.length = 0;
  if (bytes_append(&v->turn, &head, sizeof head) != 0 || bytes_append_slice(&v->turn, rules) != 0 ||
      (line.length > 0 && world_number_line(v->member.world, &v->turn, line) != 0) ||
      process_feed(&v->worker->pipes, bytes_slice(&v->turn)) != 0)
    world_fail(v->member.world, ENDING_NO_MEMORY, "out of memory");
  schedule_at(s, &v->answer, s->now_us);
  (void)process_flush(&v->worker->pipes);
}

static enum turn_todo usual_todo(const struct member *m)
{
  return m->is_server && (m->is_paused || !m->is_running) ? TURN_KERNEL : TURN_RUN;
}

static void wake(struct event *self)
{
  struct program *v = (struct program *)((char *)self - offsetof(struct program, wake));
  v->member.clock.uses += (uint64_t)v->waits_for_timer;
  begin(v, usual_todo(&v->member), SLICE(""));
}

static void receive(struct member *m, struct slice line)
{
  begin((struct program *)m, m->endpoint->is_waiting ? TURN_START : usual_todo(m), line);
}

static int start(struct member *m, struct error *e)
{
  struct program *v = (struct program *)m;
  const uint64_t seed = m->world->network.options.seed ^ v->starts++ << 32;
  if (v->worker == NULL && (v->worker = take_worker(m, e)) == NULL) {
    if (engines[m->group].ending != ENDING_NOT_STARTED)
      return -1;
    world_blame(m, ENDING_NOT_STARTED, "could not be started: %s", e->text);
  }
  v->seed = hash_bytes(m->name, strlen(m->name), seed);
  v->wake_us = INT64_MAX;
  v->wake.run = wake;
  v->answer.run = take_answer;
  if (v->starts == 1)
    m->sync_us = m->world->options.sync_us;
  if (m->endpoint->is_waiting)
    return 0;
  begin(v, TURN_RESTART, SLICE(""));
  return end(v, e);
}

static void kill_program(struct member *m)
{
  struct program *v = (struct program *)m;
  struct error e;
  const enum turn_todo power_off = m->disk.leaves_zeros ? TURN_ZERO_TAIL : TURN_POWER_OFF;
  begin(v, m->loses_power && !m->endpoint->is_waiting ? power_off : TURN_KILL, SLICE(""));
  m->loses_power = 0;
  (void)end(v, &e);
  if (m->is_server && !m->endpoint->is_closed && !m->endpoint->is_waiting)
    /* Schedule one more turn, in which the engine closes the server's sockets. */
    schedule_at(&m->world->schedule, &v->wake, m->world->schedule.now_us);
}

static void cut_power(struct member *m)
{
  m->loses_power = 1;
  kill_program(m);
}

/* Wakes the program after its disk's syncs have stopped hanging. The engine gets the new disk rules
 * with that turn. */
static void release_syncs(struct member *m)
{
  struct program *v = (struct program *)m;
  if (m->endpoint->is_waiting)
    return;
  end_open_turn(v);
  v->wake_us = own_us(m);
  schedule_wake(m);
}

static const char *apply_damage(struct member *m, struct disk_damage damage, const char *pattern)
{
  struct program *v = (struct program *)m;
  end_open_turn(v);
  const struct member_note *before = m->notes;
  const int64_t wake_us = v->wake_us;
  v->damage = damage;
  v->damaged = pattern;
  begin(v, TURN_DAMAGE, SLICE(""));
  end_open_turn(v);
  v->wake_us = m->is_server ? own_us(m) : wake_us; /* a server may have sockets to close */
  schedule_wake(m);
  return m->notes != before && m->notes->kind == TURN_NOTE_DAMAGE ? m->notes->text : NULL;
}

/* A dump is a turn too, but unlike other turns it schedules no event and pins no processor. */
int member_dump(struct member *m, const char *folder, struct error *e)
{
  struct program *v = (struct program *)m;
  const struct turn_head head = {.todo = TURN_DUMP, .rule_bytes = (int64_t)strlen(folder) + 1};
  struct turn_answer answer;
  struct slice bytes;
  if (v->worker == NULL || m->endpoint->is_waiting)
    return 0;
  end_open_turn(v);
  v->turn.length = 0;
  if (bytes_append(&v->turn, &head, sizeof head) != 0 ||
      bytes_append(&v->turn, folder, (size_t)head.rule_bytes) != 0 ||
      process_feed(&v->worker->pipes, bytes_slice(&v->turn)) != 0)
    return error_set(e, "out of memory");
  (void)process_flush(&v->worker->pipes);
  if (read_answer(v->worker, sizeof answer, &bytes, e) != 0)
    return -1;
  memcpy(&answer, bytes.data, sizeof answer);
  if (read_answer(v->worker, (size_t)answer.out_bytes + (size_t)answer.err_bytes, &bytes, e) != 0)
    return -1;
  take_notes(v, (struct slice){bytes.data + answer.out_bytes, (size_t)answer.err_bytes});
  return 0;
}

static void free_program(struct member *m)
{
  struct program *v = (struct program *)m;
  if (m->is_running || v->answer.item.sequence != 0)
    kill_program(m);
  schedule_cancel(&m->world->schedule, &v->wake);
  if (v->worker != NULL)
    release_worker(v->worker);
  bytes_free(&v->turn);
  while (m->notes != NULL) {
    struct member_note *note = m->notes;
    m->notes = note->older;
    free(note);
  }
}

const struct member_vtable member_of_turns = {
  .bytes = sizeof(struct program),
  .start = start,
  .kill = kill_program,
  .power_off = cut_power,
  .pause = pause_program,
  .follow_clock = follow_clock,
  .receive = receive,
  .release_syncs = release_syncs,
  .damage = apply_damage,
  .free = free_program,
};
