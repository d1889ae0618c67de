/* A member of the cluster whose program runs in virtual time, one turn at a time. In a turn, the
 * program handles its input and runs until it waits again. A worker of an engine runs the program
 * (engine.h), and sim/turn/turn.h describes the protocol.
 *
 * A message or a timer begins a turn. We collect the turn's output at the same virtual instant,
 * after all other due events. So programs may run in parallel, and runs are still deterministic. */
#include "base/hash.h"
#include "sim/interrupt.h"
#include "sim/members/engine.h"
#include "sim/turn/turn.h"
#include "sim/world.h"

#include <stdlib.h>
#include <string.h>

struct program {
  struct member member;      /* must be first */
  struct event wake;         /* when the program wants to run */
  struct event answer;       /* collects the output; scheduled while a turn is open */
  struct worker *worker;     /* NULL if no pipe could be made, which ends the run */
  uint64_t starts;           /* how often the program has been started */
  uint64_t seed;             /* the random seed of the latest start */
  int64_t wake_us;           /* when the program wants to run, on its own clock */
  bool waits_for_timer;      /* `wake` is in the future, so it counts as a timer */
  struct disk_damage damage; /* the damage to apply in a TURN_DAMAGE */
  const char *damaged;       /* the pattern of the files that it may affect */
  struct bytes turn;
  struct unread unread;
  uint64_t hops;    /* of its latest input, see NETWORK_LONG_CHAIN */
  int64_t input_us; /* when that input came */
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
  while (rest.length > 0 && (newline = memchr(rest.data, '\n', rest.length)) != nullptr) {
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
  if (note == nullptr)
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
  while (rest.length > 0 && (end = memchr(rest.data, '\0', rest.length)) != nullptr) {
    if (rest.data[0] == TURN_NOTE_DISK && end >= rest.data + 3) {
      const unsigned call = (unsigned)(rest.data[1] - '0'),
                     outcome = (unsigned)(rest.data[2] - '0');
      const bool had_failed = m->disk.has_failed;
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
  while (rest.length > 0 && (end = memchr(rest.data, '\0', rest.length)) != nullptr) {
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

/* Records that the program has read its input, except for the last `left_bytes`. */
static void keep_unread(struct program *v, uint64_t left_bytes)
{
  struct network *n = &v->member.world->network;
  unread_keep(&v->unread, &n->pileup, left_bytes, n->clients.sent);
}

/* Sends the program's output. We cannot see which input a program answers, so we take all that it
 * writes until it waits again for an answer to its latest input. Returns what follows the last
 * newline. */
static struct slice take_output(struct program *v, struct slice out, bool is_busy)
{
  constexpr int64_t ANSWER_US = 100000; /* a program that works for longer is in a loop */
  struct world *w = v->member.world;
  const uint64_t outer_hops = w->network.delivered_hops; /* the next delivery may end this turn */
  w->network.delivered_hops = w->schedule.now_us - v->input_us <= ANSWER_US ? v->hops : 0;
  const struct slice rest = take_lines(&v->member, out, world_take_line);
  w->network.delivered_hops = outer_hops;
  if (!is_busy)
    v->hops = 0;
  return rest;
}

/* Ends the open turn: waits for the worker's answer, processes its output, and schedules the next
 * wake-up. Returns 0, or -1 with `e` filled. */
static int end(struct program *v, struct error *e)
{
  struct member *m = &v->member;
  struct turn_answer answer;
  struct slice bytes;
  schedule_cancel(&m->world->schedule, &v->answer);
  if (v->worker == nullptr)
    return 0;
  if (engine_read(v->worker, sizeof answer, &bytes, e) != 0)
    return -1;
  memcpy(&answer, bytes.data, sizeof answer);
  if (engine_read(v->worker, (size_t)answer.out_bytes + (size_t)answer.err_bytes, &bytes, e) != 0)
    return -1;
  const struct slice out = {bytes.data, (size_t)answer.out_bytes};
  world_take_unfinished(m, take_output(v, out, answer.is_busy != 0));
  keep_unread(v, (uint64_t)answer.unread_bytes);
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
    world_blame(&v->member, engine_ending(v->member.group), "ended: %s", e.text);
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

/* Appends the line that is being delivered to the turn, and counts it and its newline as unread. A
 * server's kernel takes each line at once. Returns 0, or -1 on out of memory. */
static int add_input(struct program *v, struct slice line)
{
  struct world *w = v->member.world;
  const size_t before = v->turn.length;
  if (world_number_line(w, &v->turn, line) != 0)
    return -1;
  if (v->member.is_server)
    return 0;
  v->hops = w->network.delivered_hops;
  v->input_us = w->schedule.now_us;
  return unread_add(&v->unread, &w->network.pileup, w->network.delivered_id,
                    v->turn.length - before + 1);
}

/* Begins a turn, after ending any turn that is still open. `line` is the program's input, and may
 * be empty. */
static void begin(struct program *v, enum turn_todo todo, struct slice line)
{
  struct schedule *s = &v->member.world->schedule;
  if (v->worker == nullptr)
    return;
  end_open_turn(v);
  enum { TURN_WORK = 10 }; /* a program's turn costs about as much as ten turns of a script */
  if (todo == TURN_RUN) {
    v->member.turn_count++;
    v->member.world->turn_work += TURN_WORK;
  }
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
                           .processor = engine_choose_processor(v->worker, todo),
                           .sync_ns = v->member.sync_us * 1000,
                           .is_inspected = v->member.world->is_inspected,
                           .rule_bytes = (int64_t)rules.length};
  if (todo == TURN_DAMAGE)
    head.damage = v->damage;
  schedule_cancel(s, &v->wake);
  v->turn.length = 0;
  if (bytes_append(&v->turn, &head, sizeof head) != 0 || bytes_append_slice(&v->turn, rules) != 0 ||
      (line.length > 0 && add_input(v, line) != 0) ||
      engine_send(v->worker, bytes_slice(&v->turn)) != 0)
    world_fail(v->member.world, ENDING_NO_MEMORY, "out of memory");
  schedule_at(s, &v->answer, s->now_us);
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
  if (v->worker == nullptr && (v->worker = engine_take_worker(m, e)) == nullptr) {
    if (engine_ending(m->group) != ENDING_NOT_STARTED)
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
  keep_unread(v, 0);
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
  return m->notes != before && m->notes->kind == TURN_NOTE_DAMAGE ? m->notes->text : nullptr;
}

/* A dump is a turn too, but unlike other turns it schedules no event and pins no processor. */
int member_dump(struct member *m, const char *folder, struct error *e)
{
  struct program *v = (struct program *)m;
  const struct turn_head head = {.todo = TURN_DUMP, .rule_bytes = (int64_t)strlen(folder) + 1};
  struct turn_answer answer;
  struct slice bytes;
  if (v->worker == nullptr || m->endpoint->is_waiting)
    return 0;
  end_open_turn(v);
  v->turn.length = 0;
  if (bytes_append(&v->turn, &head, sizeof head) != 0 ||
      bytes_append(&v->turn, folder, (size_t)head.rule_bytes) != 0 ||
      engine_send(v->worker, bytes_slice(&v->turn)) != 0)
    return error_set(e, "out of memory");
  if (engine_read(v->worker, sizeof answer, &bytes, e) != 0)
    return -1;
  memcpy(&answer, bytes.data, sizeof answer);
  if (engine_read(v->worker, (size_t)answer.out_bytes + (size_t)answer.err_bytes, &bytes, e) != 0)
    return -1;
  take_notes(v, (struct slice){bytes.data + answer.out_bytes, (size_t)answer.err_bytes});
  return 0;
}

void member_end_turns(void)
{
  engine_unpin();
}

void member_stop_engine(void)
{
  engine_stop_all();
}

static void free_program(struct member *m)
{
  struct program *v = (struct program *)m;
  if (m->is_running || v->answer.item.sequence != 0)
    kill_program(m);
  schedule_cancel(&m->world->schedule, &v->wake);
  if (v->worker != nullptr)
    engine_release_worker(v->worker);
  bytes_free(&v->turn);
  unread_free(&v->unread);
  while (m->notes != nullptr) {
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
