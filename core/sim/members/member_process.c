/* A node that is a program in any language. It runs as a process, in real time. If it dies, the run
 * ends. */
#include "base/system.h"
#include "sim/members/process.h"
#include "sim/world.h"

#include <stdlib.h>

enum {
  BACKLOG_BYTES = 64 << 20, /* of input that a process may leave unread */
  MOST_BEHIND = 100 * 1000, /* messages; a storm piles up in the input of a process */
  LONGEST_WAIT_US = 100 * 1000,
  LONGEST_START_US = 1000 * 1000
};

struct outside {
  struct member member; /* must be first */
  struct process process;
  struct bytes line;       /* the next line of its input */
  uint64_t taken;          /* process.taken at the last check */
  int64_t progress_us;     /* when it last read something, or had nothing to read */
  int behind;              /* messages received since its backlog was empty */
  int64_t starts_until_us; /* see begin_start; 0 once it has started */
};

static struct outside *outside(struct member *m)
{
  return (struct outside *)m;
}

size_t member_unread(struct member *m)
{
  return m->vtable == &member_of_process ? process_unread(&outside(m)->process) : 0;
}

int member_pid(struct member *m)
{
  return m->vtable == &member_of_process ? (int)outside(m)->process.pid : 0;
}

static int start(struct member *m, struct error *e)
{
  struct outside *o = outside(m);
  o->taken = 0;
  o->progress_us = m->world->schedule.now_us;
  if (getenv(STATEMENT_VARIABLE) == nullptr)
    (void)setenv(STATEMENT_VARIABLE, "1", 1);
  if (process_start(&o->process, m->words, e) != 0)
    return -1;
  if (m->endpoint->is_waiting)
    process_hold(&o->process);
  return 0;
}

static void kill_process(struct member *m)
{
  process_kill(&outside(m)->process);
}

static void pause_process(struct member *m)
{
  process_pause(&outside(m)->process, m->endpoint->is_paused);
}

/* Lets the process run, and holds back other messages until it writes a line. Many programs
 * handle each message in a thread. A slow start would let a second message overtake their init. */
static void begin_start(struct outside *o)
{
  process_pause(&o->process, 0);
  network_pause(o->member.endpoint, 1);
  o->starts_until_us = o->member.world->schedule.now_us + LONGEST_START_US;
}

static void end_start(struct outside *o)
{
  if (o->starts_until_us != 0)
    network_pause(o->member.endpoint, 0);
  o->starts_until_us = 0;
}

/* Ends the start of a process that has read its init and stays silent. The time before it reads
 * does not count: on a busy machine an interpreter takes seconds to start. */
static void watch_start(struct outside *o)
{
  const int64_t now_us = o->member.world->schedule.now_us;
  if (o->starts_until_us != 0 && process_unread(&o->process) > 0)
    o->starts_until_us = now_us + LONGEST_START_US;
  else if (now_us > o->starts_until_us)
    end_start(o);
}

/* Drops the message if the process has left too much unread. */
static void receive(struct member *m, struct slice line)
{
  struct outside *o = outside(m);
  if (m->endpoint->is_waiting)
    begin_start(o);
  o->line.length = 0;
  o->behind = process_backlog(&o->process) == 0 ? 0 : o->behind + 1;
  if (o->behind == MOST_BEHIND)
    world_storm(m->world, "a node has not caught up for 100,000 messages", line);
  if (process_backlog(&o->process) > BACKLOG_BYTES)
    return;
  if (world_number_line(m->world, &o->line, line) != 0 ||
      process_feed(&o->process, bytes_slice(&o->line)) != 0)
    world_fail(m->world, ENDING_NO_MEMORY, "out of memory");
  if (o->behind == 0) /* Maelstrom writes each message alone, so programs batch less there */
    (void)process_flush(&o->process);
}

static void free_process(struct member *m)
{
  if (m->endpoint != nullptr) /* else it was never started */
    kill_process(m);
  bytes_free(&outside(m)->line);
}

/* --- real time ------------------------------------------------------------ */

/* Reads and handles all available lines of a stream. Returns as process_read. */
static int read_stream(struct member *m, enum process_stream stream)
{
  struct process *p = &outside(m)->process;
  struct slice line;
  enum lines_result result;
  int more;
  do {
    more = process_read(p, stream);
    while ((result = process_next(p, stream, &line)) != LINES_MORE) {
      if (stream == PROCESS_ERR) {
        world_take_diagnostics(m, line);
      } else if (result == LINES_LINE) {
        world_take_line(m, line);
        end_start(outside(m));
      } else {
        world_blame(m, ENDING_LONG_LINE, "wrote a line of more than 64 MiB");
      }
    }
  } while (more > 0);
  return more;
}

static void read_output(struct member *m)
{
  struct error how;
  (void)read_stream(m, PROCESS_ERR);
  int more = read_stream(m, PROCESS_OUT);
  world_take_unfinished(m, lines_rest(&outside(m)->process.lines[PROCESS_OUT]));
  if (more == PROCESS_NO_MEMORY)
    world_fail(m->world, ENDING_NO_MEMORY, "out of memory");
  if (more != -1)
    return;
  if (process_ended(&outside(m)->process, &how) != 0)
    error_set(&how, "closed its standard output");
  m->world->is_clean_exit |= m->world->ending == ENDING_NONE && outside(m)->process.is_clean_exit;
  world_blame(m, ENDING_EXITED, "%s", how.text);
}

static void write_input(struct member *m)
{
  struct outside *o = outside(m);
  int64_t now_us = m->world->schedule.now_us;
  (void)process_flush(&o->process); /* the backlog shows if it has closed its input */
  size_t backlog = process_backlog(&o->process);
  const int is_stopped = m->endpoint->is_paused && o->starts_until_us == 0; /* by a fault */
  if (backlog == 0 || o->process.taken != o->taken || is_stopped)
    o->progress_us = now_us;
  o->taken = o->process.taken;
  if (backlog > BACKLOG_BYTES || now_us - o->progress_us > m->world->options.patience_us)
    world_warn(m, WARNING_UNREAD, "it does not read its input: %zu bytes are waiting", backlog);
}

/* Skips any time for which the simulator itself was stalled, so that no reply counts as late. */
static void read_clock(struct world *w)
{
  int64_t most_us = w->schedule.now_us + 2 * LONGEST_WAIT_US;
  int64_t now_us = system_clock_us(CLOCK_MONOTONIC) - w->real_start_us;
  w->schedule.now_us = now_us < most_us ? now_us : most_us;
  w->real_start_us += now_us - w->schedule.now_us;
}

/* Returns how long to wait. The simulator wakes regularly to check for interrupts and stuck
 * processes. */
static int64_t find_timeout_us(struct world *w, int64_t until_us)
{
  const struct heap_item *first = w->schedule.heap.first;
  int64_t next_us =
    first != nullptr && first->deadline_us < until_us ? first->deadline_us : until_us;
  int64_t timeout_us = next_us + w->real_start_us - system_clock_us(CLOCK_MONOTONIC);
  return timeout_us < LONGEST_WAIT_US ? timeout_us : LONGEST_WAIT_US;
}

static void wait_for_all(struct world *w, int64_t until_us)
{
  nfds_t count = 0, i = 0;
  for (const struct member *m = w->members; m != nullptr; m = m->next)
    count += PROCESS_FDS;
  struct pollfd *fds = calloc(count + 1, sizeof *fds);
  if (fds == nullptr) {
    world_fail(w, ENDING_NO_MEMORY, "out of memory");
    return;
  }
  for (struct member *m = w->members; m != nullptr; m = m->next, i += PROCESS_FDS)
    process_list(&outside(m)->process, fds + i);
  if (w->real_start_us == 0)
    w->real_start_us = system_clock_us(CLOCK_MONOTONIC) - w->schedule.now_us;
  int ready = system_poll(fds, count, find_timeout_us(w, until_us));
  read_clock(w);
  i = 0;
  for (struct member *m = w->members; m != nullptr; m = m->next, i += PROCESS_FDS) {
    if (ready > 0 && (fds[i + PROCESS_OUT].revents != 0 || fds[i + PROCESS_ERR].revents != 0))
      read_output(m);
    watch_start(outside(m));
    write_input(m);
  }
  free(fds);
}

const struct member_vtable member_of_process = {
  .bytes = sizeof(struct outside),
  .start = start,
  .kill = kill_process,
  .pause = pause_process,
  .receive = receive,
  .free = free_process,
  .wait = wait_for_all,
};
