/*** The methods of hearsay.world that return what happened.
 * @module hearsay.world */
#include "bind/bind.h"
#include "node/inspect/stacks.h"
#include "node/tasks/task.h"
#include "node/tasks/timer.h"
#include "script/frames.h"
#include "sim/bind/world_box.h"
#include "sim/members/disk.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static void set_counts(lua_State *L, const char *field, const struct network_counts *c)
{
  lua_createtable(L, 0, 2);
  set_count(L, "sent", c->sent);
  set_count(L, "received", c->received);
  lua_setfield(L, -2, field);
}

static void set_name(lua_State *L, const char *field, const struct endpoint *e)
{
  lua_pushlstring(L, e->name.data, e->name.length);
  lua_setfield(L, -2, field);
}

/*** Counts the messages so far, and their `bytes`. `longest` describes the longest message between
 * servers, if there was any. `journal_full_us` is the time when the journal reached its limit of
 * 40 MiB; nil before that.
 *
 * In a chain of messages, each message is sent by the handler of the previous one. If nodes have
 * made a chain of 32 messages or more, `chain_hops` is the length of the latest such chain, and
 * `chain_us` is the time of its last message.
 * @treturn table {clients = {sent, received}, servers = {sent, received}, longest = {bytes, src,
 *   dest}, bytes, journal_full_us, chain_hops, chain_us} */
static int counts(lua_State *L)
{
  const struct network *n = &world_check(L)->world->network;
  lua_createtable(L, 0, 2);
  set_counts(L, "clients", &n->clients);
  set_counts(L, "servers", &n->servers);
  set_count(L, "bytes", n->bytes);
  if (n->journal_full_us != 0)
    set_count(L, "journal_full_us", (uint64_t)n->journal_full_us);
  if (n->chain_hops != 0) {
    set_count(L, "chain_hops", n->chain_hops);
    set_count(L, "chain_us", (uint64_t)n->chain_us);
  }
  if (n->longest.src == nullptr)
    return 1;
  lua_createtable(L, 0, 3);
  set_count(L, "bytes", n->longest.length);
  set_name(L, "src", n->longest.src);
  set_name(L, "dest", n->longest.dest);
  lua_setfield(L, -2, "longest");
  return 1;
}

/*** A hash of all messages and their times. Equal runs have equal fingerprints.
 * @treturn string 16 hexadecimal digits */
static int fingerprint(lua_State *L)
{
  char text[17];
  (void)snprintf(text, sizeof text, "%016" PRIx64, world_check(L)->world->network.fingerprint);
  lua_pushstring(L, text);
  return 1;
}

/*** The message journal since the last call: a line of JSON for each message sent or
 * received, until the journal reaches its limit. The first call turns it on.
 * @treturn string */
static int journal(lua_State *L)
{
  struct box *b = world_check(L);
  b->world->network.journal = &b->journal;
  lua_pushlstring(L, b->journal.data == nullptr ? "" : b->journal.data, b->journal.length);
  bytes_free(&b->journal);
  return 1;
}

/*** The messages of the journal that the network has dropped so far: a line of JSON for each, with
 * its `time`, its `id` and the `reason`.
 * @treturn string */
static int drops(lua_State *L)
{
  const struct bytes *record = &world_check(L)->world->network.drops;
  lua_pushlstring(L, record->data == nullptr ? "" : record->data, record->length);
  return 1;
}

/*** Returns what a node has logged so far.
 * @tparam string id
 * @tparam[opt=0] integer skipped how many bytes to leave out at the beginning
 * @treturn string */
static int log_of(lua_State *L)
{
  const struct bytes *log = &world_check_node(L)->log;
  const size_t head = world_check_node(L)->log_head;
  lua_Integer skipped = luaL_optinteger(L, 3, 0);
  /* The middle of a long log is discarded, so the log may be shorter now than when the caller
   * measured it. */
  if (log->length > head && skipped > (lua_Integer)log->length)
    skipped = (lua_Integer)log->length;
  luaL_argcheck(L, skipped >= 0 && (size_t)skipped <= log->length, 3, "beyond the log");
  lua_pushlstring(L, log->data == nullptr ? "" : log->data + skipped,
                  log->length - (size_t)skipped);
  return 1;
}

/*** Returns the lines that a node has logged while the journal was on, each with its time. Of a
 * very long log, it returns only the beginning.
 * @tparam string id
 * @treturn table array of `{time_us, text}` */
static int timed_log(lua_State *L)
{
  const struct member *m = world_check_node(L);
  struct log_mark mark;
  lua_newtable(L); // list
  for (size_t i = 0; i < m->log_marks.length / sizeof mark; i++) {
    memcpy(&mark, m->log_marks.data + i * sizeof mark, sizeof mark);
    lua_createtable(L, 0, 2); // list line
    lua_pushinteger(L, mark.time_us);
    lua_setfield(L, -2, "time_us");
    lua_pushlstring(L, m->log.data + mark.start, mark.length);
    lua_setfield(L, -2, "text");
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  return 1;
}

/*** Returns a node's first mistake that did not end the run, such as writing a line that cannot be
 * delivered. If a later mistake makes the world stop reading the node's output, that mistake is
 * returned instead.
 * @tparam string id
 * @treturn[1] string the text of the warning
 * @treturn[1] integer its time, on the clock of `now_us`
 * @treturn[1] boolean whether the world stopped reading the node's output because of the mistake
 * @treturn[1] boolean whether the mistake was a message to a node that had not yet received its
 *   init
 * @treturn[1] boolean whether the mistake was a message to a client that had disconnected
 * @treturn[2] nil if there is no warning */
static int warning(lua_State *L)
{
  const struct member *m = world_check_node(L);
  if (m->warning.text[0] == '\0')
    return 0;
  lua_pushstring(L, m->warning.text);
  lua_pushinteger(L, m->warned_us);
  lua_pushboolean(L, m->warning_kind == WARNING_MUTED || m->warning_kind == WARNING_LATE);
  lua_pushboolean(L, m->warning_kind == WARNING_EARLY);
  lua_pushboolean(L, m->warning_kind == WARNING_LATE);
  return 5;
}

static const char *name_of_note(enum turn_note kind)
{
  switch (kind) {
  case TURN_NOTE_REFUSAL:
    return "refusal";
  case TURN_NOTE_UNREACHABLE:
    return "unreachable";
  case TURN_NOTE_EXIT:
    return "exit";
  case TURN_NOTE_CRASH:
    return "crash";
  case TURN_NOTE_DAEMON:
    return "daemon";
  case TURN_NOTE_DISK:
    return "disk failed";
  case TURN_NOTE_SHUT_DOWN:
    return "shut down";
  case TURN_NOTE_RESET:
    return "reset";
  case TURN_NOTE_TIMER:
    return "timer";
  case TURN_NOTE_BUSY:
    return "busy";
  case TURN_NOTE_CORE:
    return "core";
  case TURN_NOTE_DUMP_FAILED:
    return "dump failed";
  case TURN_NOTE_LISTENS:
    return "listens";
  case TURN_NOTE_LISTENS_LOCALLY:
    return "listens locally";
  case TURN_NOTE_PROGRAM:
    return "program";
  case TURN_NOTE_INPUT:
    return "input";
  case TURN_NOTE_BYTECODE:
    return "bytecode";
  case TURN_NOTE_WROTE:
    return "wrote";
  case TURN_NOTE_SOUGHT:
    return "sought";
  case TURN_NOTE_READ_BACK:
    return "read back";
  case TURN_NOTE_SURVIVED:
    return "survived";
  case TURN_NOTE_LOCKED:
    return "locked";
  case TURN_NOTE_LOST_WRITES:
    return "lost writes";
  case TURN_NOTE_LOST_NAME:
    return "lost name";
  case TURN_NOTE_LOST_REMOVAL:
    return "lost removal";
  default:
    return "";
  }
}

/*** Returns the notes of one kind that an engine has made about its program, newest first. A note
 * reports something that the program did. For example, a note of kind "refusal" with the text
 * "called mkfifo" says that the engine refused that call.
 * @tparam string id
 * @tparam string kind the kind of note: "refusal", "survived", "unreachable", "exit", "crash",
 *   "busy", "timer", "listens", "listens locally", "input", "disk failed", "daemon", "shut down",
 *   "reset", "core", "dump failed", "program", "wrote", "sought", "locked", "bytecode",
 *   "read back", "lost writes", "lost name" or "lost removal". The enum turn_note in
 *   core/sim/turn/turn.h explains each kind and its text
 * @treturn table array of `{text, time_us, log_bytes}`; `log_bytes` is the size of the node's log
 *   at that time */
static int notes(lua_State *L)
{
  const struct member_note *note = world_check_node(L)->notes;
  const char *kind = luaL_checkstring(L, 3);
  lua_newtable(L); // list
  for (lua_Integer count = 0; note != nullptr; note = note->older)
    if (strcmp(name_of_note(note->kind), kind) == 0) {
      lua_createtable(L, 0, 2); // list note
      lua_pushstring(L, note->text);
      lua_setfield(L, -2, "text");
      set_count(L, "time_us", (uint64_t)note->time_us);
      set_count(L, "log_bytes", note->log_bytes);
      lua_rawseti(L, -2, ++count);
    }
  return 1;
}

/*** Counts what a node has done so far.
 * @tparam string id
 * @treturn table `syncs`: how often it synced its disk. `stalls`: how often one of its threads was
 *   stalled. `turns`: how often its program or script was run. `timeouts`: how many requests of its
 *   script have timed out since the node last started. `uncaught`: how many errors its script has
 *   raised and not caught */
static int activity(lua_State *L)
{
  struct member *m = world_check_node(L);
  const struct disk *d = member_disk(m);
  lua_createtable(L, 0, 5);
  set_count(L, "uncaught", m->uncaught_count);
  set_count(L, "turns", m->turn_count);
  set_count(L, "syncs", d != nullptr ? d->syncs : m->sync_count);
  set_count(L, "stalls", m->stall_count);
  set_count(L, "timeouts", member_node(m) != nullptr ? member_node(m)->timed_out_requests : 0);
  return 1;
}

/*** Returns the simulator's work so far, as a cost computed from its events and message bytes.
 * Unlike CPU time, it does not depend on the machine's speed, if the run is in virtual time.
 * @treturn integer */
static int work(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)world_work(world_check(L)->world));
  return 1;
}

/*** Returns the part of the work that the nodes have caused, with their turns and their messages.
 * Callbacks do not count, so it is the same whether or not a command watches the run.
 * @treturn integer */
static int node_work(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)world_node_work(world_check(L)->world));
  return 1;
}

/*** Interrupts the run once the simulator's cost, as world:work returns it, exceeds a limit.
 * @tparam integer max the limit; 0 for none */
static int limit_work(lua_State *L)
{
  world_check(L)->world->max_work = (uint64_t)luaL_checkinteger(L, 2);
  return 0;
}

struct timer_list {
  lua_State *L;
  int64_t now_us;
};

static void append_timer(void *ctx, struct timer_view timer)
{
  const struct timer_list *list = ctx;
  const int64_t us = timer.period_us != 0 ? timer.period_us : timer.due_us - list->now_us;
  lua_pushnumber(list->L, (lua_Number)us / 1e6);
  lua_rawseti(list->L, -2, (lua_Integer)lua_rawlen(list->L, -2) + 1);
}

/* Appends the record of a timer or a waiting task to the list at the top of the stack. It leaves
 * the record on the stack too, so that the caller can add fields. */
static void append_wait(const struct timer_list *list, const char *kind, const char *file, int line,
                        int64_t due_us)
{
  lua_newtable(list->L);
  lua_pushstring(list->L, kind);
  lua_setfield(list->L, -2, "kind");
  lua_pushstring(list->L, file);
  lua_setfield(list->L, -2, "file");
  set_integer(list->L, "line", line > 0 ? line : 0);
  if (due_us != 0)
    set_count(list->L, "left_us", due_us > list->now_us ? (uint64_t)(due_us - list->now_us) : 0);
  lua_pushvalue(list->L, -1);
  lua_rawseti(list->L, -3, (lua_Integer)lua_rawlen(list->L, -3) + 1);
}

static void append_timer_wait(void *ctx, struct timer_view timer)
{
  const struct timer_list *list = ctx;
  append_wait(list, "timer", timer.file, timer.line, timer.due_us);
  if (timer.period_us != 0)
    set_count(list->L, "period_us", (uint64_t)timer.period_us);
  lua_pop(list->L, 1);
}

/* Adds the sender and the type of a handler's message to the table at the top of the stack. */
static void set_message(lua_State *L, const struct task *t)
{
  lua_Debug frame;
  if (t->figure == nullptr || !lua_getstack(t->co, stacks_outermost_level(t->co), &frame) ||
      lua_getlocal(t->co, &frame, t->message.src) == nullptr)
    return;
  const char *src = lua_type(t->co, -1) == LUA_TSTRING ? lua_tostring(t->co, -1) : nullptr;
  lua_pop(t->co, 1); /* the task's own slot keeps the string */
  lua_pushstring(L, src);
  lua_setfield(L, -2, "src");
  lua_pushstring(L, t->figure->name);
  lua_setfield(L, -2, "type");
}

static void append_task_wait(void *ctx, const struct task *t)
{
  const struct timer_list *list = ctx;
  const lua_Debug frame = frames_script_line(t->co);
  if (frame.currentline < 0)
    return;
  const struct heap_item *end = t->alarm.item.sequence != 0 ? &t->alarm.item : &t->waiter.item;
  append_wait(list, t->kind == TASK_MESSAGE ? "handler" : "task", frame.short_src,
              frame.currentline, end->deadline_us);
  if (t->kind == TASK_MESSAGE) {
    set_count(list->L, "age_us", (uint64_t)(list->now_us - t->began_us));
    set_message(list->L, t);
  }
  lua_pop(list->L, 1);
}

/*** Returns the pending timers and waiting tasks of a script.
 * @tparam string id
 * @treturn {number,...} for each timer, its period in seconds; or the seconds until it fires, if it
 *   does not repeat
 * @treturn {number,...} the durations in seconds of the long timers, sleeps and time-outs that the
 *   script has used since it started. Of similar durations, only the longest is listed; see
 *   core/node/tasks/long_waits.h
 * @treturn {table,...} for each timer and waiting task, its `kind` ("timer", "handler" or "task"),
 *   `file` and `line`, and where they apply `left_us`, `period_us` and a handler's `age_us`, with
 *   the `src` and `type` of its message */
static int timers(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  lua_newtable(L);
  if (n != nullptr)
    timer_each(n, append_timer, &(struct timer_list){L, n->now_us});
  lua_newtable(L);
  for (int group = 0; n != nullptr && group < LONG_WAITS_GROUPS; group++) {
    if (n->long_waits.seconds[group] != 0) {
      lua_pushinteger(L, n->long_waits.seconds[group]);
      lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
    }
  }
  lua_newtable(L);
  if (n != nullptr) {
    struct timer_list list = {L, n->platform.vtable->monotonic_us(n->platform.ctx)};
    timer_each(n, append_timer_wait, &list);
    task_each_waiting(n, append_task_wait, &list);
  }
  return 3;
}

/*** Returns the memory that a script uses: its Lua state with its sets and logs, and its messages
 * that have not arrived yet. This runs the garbage collector, so it can change the behaviour of a
 * script that depends on the addresses of objects.
 * @tparam string id
 * @treturn ?integer bytes; nil if the node is not a script, or is not running */
static int memory(lua_State *L)
{
  const struct member *m = world_check_node(L);
  const struct node *n = member_node(m);
  if (n == nullptr)
    return 0;
  const size_t bytes = state_live_bytes(n->L) + m->endpoint->pending_bytes;
  lua_pushinteger(L, (lua_Integer)bytes);
  return 1;
}

static void set_unless_empty(lua_State *L, const char *field, const struct bytes *b)
{
  if (b->length == 0)
    return;
  lua_pushlstring(L, b->data, b->length);
  lua_setfield(L, -2, field);
}

/*** Returns evidence for why a node does not reply. Each field may be missing.
 * @tparam string id
 * @treturn table `wrote_us`: when the node last sent a message. `unfinished`: the beginning of
 *   output that still lacks its newline. `to_itself`: the first message that the node addressed to
 *   itself. `unread_bytes` and `pid`: the unread input and the id of a process. `early_to`: the
 *   first node to which it wrote before that node had received its init */
static int output(lua_State *L)
{
  struct member *m = world_check_node(L);
  const size_t unread_bytes = member_unread(m);
  lua_newtable(L);
  if (unread_bytes != 0)
    set_count(L, "unread_bytes", unread_bytes);
  if (member_pid(m) != 0)
    set_integer(L, "pid", member_pid(m));
  if (m->wrote_us != 0)
    set_count(L, "wrote_us", (uint64_t)m->wrote_us);
  set_unless_empty(L, "unfinished", &m->unfinished);
  set_unless_empty(L, "to_itself", &m->to_itself);
  lua_pushstring(L, m->early_to);
  lua_setfield(L, -2, "early_to");
  return 1;
}

/*** A sample of the latest few thousand messages that nodes have sent to servers.
 * @treturn {string,...} the beginnings of their lines */
static int samples(lua_State *L)
{
  const struct samples *s = &world_check(L)->world->samples;
  lua_newtable(L);
  for (int i = 0; i < SAMPLES_KEPT && s->lines[i][0] != '\0'; i++) {
    lua_pushstring(L, s->lines[i]);
    lua_rawseti(L, -2, i + 1);
  }
  return 1;
}

static const char *name_of_ending(enum ending code)
{
  switch (code) {
  case ENDING_INTERRUPTED:
    return "interrupted";
  case ENDING_EXITED:
    return "exited";
  case ENDING_ENDLESS_LOOP:
    return "endless loop";
  case ENDING_LONG_LINE:
    return "long line";
  case ENDING_BROKEN_FACT:
    return "broken fact";
  case ENDING_STORM:
    return "storm";
  case ENDING_STANDSTILL:
    return "standstill";
  case ENDING_NOT_STARTED:
    return "not started";
  case ENDING_BLOCKED_CALL:
    return "blocked call";
  case ENDING_HEAVY_TRAFFIC:
    return "heavy traffic";
  case ENDING_BUSY_THREAD:
    return "busy thread";
  case ENDING_ENGINE:
    return "engine";
  case ENDING_NO_MEMORY:
    return "no memory";
  case ENDING_NONE:
    break;
  }
  return nullptr;
}

/*** Returns who ended the run and why. Call it after world:run has failed.
 * @treturn ?string the id of the node that caused the end, if a node did
 * @treturn boolean whether it was an interrupt (^C)
 * @treturn table `{code, reason, example}`, or an empty table while the run goes on. For an
 *   interrupt, `code` is "interrupted". For a bug in the program, it is "exited", "endless loop",
 *   "long line", "broken fact", "storm" or "standstill". For a limit of the simulator or the
 *   machine, it is "not started", "blocked call", "busy thread", "heavy traffic", "engine" or
 *   "no memory". `reason` explains the end, as in "exited with status 3". `example` is one message
 *   of a storm. `is_clean` is true after an exit with status 0 */
static int ending(lua_State *L)
{
  const struct world *w = world_check(L)->world;
  lua_pushstring(L, w->culprit);
  lua_pushboolean(L, w->ending == ENDING_INTERRUPTED);
  lua_newtable(L);
  lua_pushstring(L, name_of_ending(w->ending));
  lua_setfield(L, -2, "code");
  lua_pushstring(L, w->ending != ENDING_NONE ? w->reason.text : nullptr);
  lua_setfield(L, -2, "reason");
  lua_pushstring(L, w->ending == ENDING_STORM ? w->example.text : nullptr);
  lua_setfield(L, -2, "example");
  if (w->is_clean_exit) {
    lua_pushboolean(L, 1);
    lua_setfield(L, -2, "is_clean");
  }
  return 3;
}

/*** Clears an interrupt that has ended the run, so that world:run can continue. */
static int forget_interrupt(lua_State *L)
{
  struct world *w = world_check(L)->world;
  if (w->ending == ENDING_INTERRUPTED)
    w->ending = ENDING_NONE;
  return 0;
}

static void append_text(void *ctx, struct slice type)
{
  lua_State *L = ctx;
  lua_pushlstring(L, type.data, type.length);
  lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
}

/*** The message types that a node handles, in byte order.
 * @tparam string id
 * @treturn {string,...} */
static int types(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  luaL_argcheck(L, n != nullptr, 2, "expected a simulated node that runs");
  lua_newtable(L);
  node_each_type(n, append_text, L);
  return 1;
}

/*** Returns the Lua files that nodes have required. The list is empty if the world loads its files
 * through a shared cache.
 * @treturn {string,...} paths */
static int sources(lua_State *L)
{
  const struct chunk *c = world_check(L)->world->chunks;
  lua_newtable(L);
  for (; c != nullptr; c = c->next)
    append_text(L, slice_of(c->path));
  return 1;
}

const luaL_Reg world_evidence_methods[] = {{"activity", activity},
                                           {"memory", memory},
                                           {"timers", timers},
                                           {"work", work},
                                           {"node_work", node_work},
                                           {"limit_work", limit_work},
                                           {"counts", counts},
                                           {"ending", ending},
                                           {"forget_interrupt", forget_interrupt},
                                           {"fingerprint", fingerprint},
                                           {"journal", journal},
                                           {"drops", drops},
                                           {"samples", samples},
                                           {"log", log_of},
                                           {"timed_log", timed_log},
                                           {"notes", notes},
                                           {"output", output},
                                           {"sources", sources},
                                           {"types", types},
                                           {"warning", warning},
                                           {nullptr, nullptr}};
