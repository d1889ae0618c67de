/*** Child processes that read and write lines.
 * @module live.processes */
#include "live/processes.h"

#include "bind/bind.h"
#include "live/live.h"

#include <signal.h>
#include <unistd.h>

static struct process *new_process(lua_State *L)
{
  struct program *p = lua_newuserdatauv(L, sizeof *p, 0);
  *p = (struct program){.process = {.in = -1, .from = {-1, -1}}};
  luaL_setmetatable(L, PROCESS_TYPE);
  return &p->process;
}

/*** Starts a program.
 * @tparam {string,...} words its name and its arguments
 * @treturn[1] process
 * @treturn[2] nil
 * @treturn[2] string why it could not be started */
static int start(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TTABLE);
  int count = (int)luaL_len(L, 1);
  char **words = lua_newuserdatauv(L, sizeof *words * ((size_t)count + 1), 0);
  luaL_checkstack(L, count + 4, nullptr);
  for (int i = 0; i < count; i++) {
    lua_geti(L, 1, i + 1);
    words[i] = (char *)(uintptr_t)luaL_checkstring(L, -1);
  }
  words[count] = nullptr;
  struct error e;
  struct process *p = new_process(L);
  if (process_start(p, words, &e) != 0)
    return bind_push_result(L, -1, &e);
  lines_init(&p->lines[PROCESS_OUT], SIZE_MAX); /* `out` limits the length of a line */
  return 1;
}

/*** Wraps our own standard input and output as a process, so that we can talk to our parent as we
 * do to a child.
 * @treturn process */
static int parent(lua_State *L)
{
  struct process *p = new_process(L);
  p->in = dup(STDOUT_FILENO);
  p->from[PROCESS_OUT] = dup(STDIN_FILENO);
  for (int i = 0; i < PROCESS_STREAMS; i++)
    lines_init(&p->lines[i], SIZE_MAX);
  return 1;
}

/*** Queues JSON for the program's input, as one line. `connection:wait` writes it.
 * @tparam string text
 * @tparam[opt] boolean is_deferrable whether later lines may overtake it, unless they are
 *   deferrable too (core/live/input.h)
 * @treturn integer the bytes that are queued now */
static int feed(lua_State *L)
{
  struct program *p = bind_check_self(L, PROCESS_TYPE);
  const enum input_order order = lua_toboolean(L, 3) ? INPUT_DEFERRABLE : INPUT_AT_ONCE;
  if (input_add(&p->input, &p->process, bind_check_slice(L, 2), order) != 0)
    return luaL_error(L, "out of memory");
  lua_pushinteger(L, (lua_Integer)program_backlog(p));
  return 1;
}

/*** How far the program has read its input.
 * @treturn integer the bytes that it has read
 * @treturn integer the bytes that it has not read */
static int progress(lua_State *L)
{
  const struct program *p = bind_check_self(L, PROCESS_TYPE);
  const size_t unread = process_unread(&p->process) + input_deferred_bytes(&p->input);
  lua_pushinteger(L, (lua_Integer)(p->process.taken + program_backlog(p) - unread));
  lua_pushinteger(L, (lua_Integer)unread);
  return 2;
}

/*** Ends the program's input. */
static int close_input(lua_State *L)
{
  struct program *p = bind_check_self(L, PROCESS_TYPE);
  input_flush(&p->input, &p->process);
  if (p->process.in >= 0)
    (void)close(p->process.in);
  p->process.in = -1;
  return 0;
}

/* Drops the middle of an unfinished line that is too long. */
static void skip_if_too_long(struct program *p)
{
  struct lines *lines = &p->process.lines[PROCESS_OUT];
  struct slice rest = lines_rest(lines);
  if (rest.length <= (p->skipped > 0 ? END_BYTES : PROCESS_LINE_BYTES))
    return;
  if (p->skipped == 0)
    memcpy(p->head, rest.data, END_BYTES);
  p->skipped += rest.length - END_BYTES;
  (void)lines_take(lines, rest.length - END_BYTES, &rest);
}

/*** Returns the next line of the program's standard output.
 * @treturn[1] string without newline; or nil when there is none now
 * @treturn[2] string the beginning of a line of more than 64 MiB
 * @treturn[2] string its end
 * @treturn[2] integer its length */
static int out(lua_State *L)
{
  struct program *p = bind_check_self(L, PROCESS_TYPE);
  struct slice text;
  if (process_next(&p->process, PROCESS_OUT, &text) == LINES_MORE) {
    skip_if_too_long(p);
    return 0;
  }
  if (p->skipped == 0) {
    lua_pushlstring(L, text.data, text.length);
    return 1;
  }
  const size_t length = p->skipped + text.length;
  p->skipped = 0;
  lua_pushlstring(L, p->head, END_BYTES);
  lua_pushlstring(L, text.data + text.length - END_BYTES, END_BYTES);
  lua_pushinteger(L, (lua_Integer)length);
  return 3;
}

/*** Returns the next line of the program's standard error.
 * @treturn string without newline; or nil when there is none now */
static int err(lua_State *L)
{
  struct slice text;
  if (process_next(bind_check_self(L, PROCESS_TYPE), PROCESS_ERR, &text) == LINES_MORE)
    return 0;
  lua_pushlstring(L, text.data, text.length);
  return 1;
}

/*** Returns the program's process id.
 * @treturn integer 0 once it has ended */
static int pid(lua_State *L)
{
  const struct process *p = bind_check_self(L, PROCESS_TYPE);
  lua_pushinteger(L, p->pid);
  return 1;
}

/*** Sends SIGUSR1 to the program, but not to its children. */
static int send_usr1(lua_State *L)
{
  const struct process *p = bind_check_self(L, PROCESS_TYPE);
  if (p->pid > 0)
    (void)kill(p->pid, SIGUSR1);
  return 0;
}

/*** Pauses or resumes the program.
 * @tparam boolean is_paused */
static int set_paused(lua_State *L)
{
  process_pause(bind_check_self(L, PROCESS_TYPE), lua_toboolean(L, 2));
  return 0;
}

/*** Kills the program. */
static int kill_process(lua_State *L)
{
  struct program *p = bind_check_self(L, PROCESS_TYPE);
  process_kill(&p->process);
  input_free(&p->input);
  return 0;
}

/*** Returns how the program has ended.
 * @treturn string such as "exited with status 1"; or nil while its output is open */
static int ended(lua_State *L)
{
  struct process *p = bind_check_self(L, PROCESS_TYPE);
  struct error how;
  if (p->from[PROCESS_OUT] >= 0)
    return 0;
  if (p->pid == 0 || process_ended(p, &how) != 0)
    (void)error_set(&how, "closed its standard output");
  lua_pushstring(L, how.text);
  return 1;
}

void bind_processes(lua_State *L)
{
  static const luaL_Reg functions[] = {{"parent", parent}, {"start", start}, {nullptr, nullptr}};
  static const luaL_Reg methods[] = {{"close_input", close_input},
                                     {"ended", ended},
                                     {"err", err},
                                     {"feed", feed},
                                     {"kill", kill_process},
                                     {"out", out},
                                     {"pause", set_paused},
                                     {"pid", pid},
                                     {"progress", progress},
                                     {"send_usr1", send_usr1},
                                     {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", kill_process}, {nullptr, nullptr}};
  bind_new_type(L, PROCESS_TYPE, meta, methods);
  luaL_setfuncs(L, functions, 0);
}
