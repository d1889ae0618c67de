#include "node/inspect/stacks.h"

#include "node/inspect/quote.h"
#include "node/task.h"

#include <stdio.h>
#include <string.h>

enum { MAX_CALLS = 10, MAX_FRAMES = 40, MAX_DEPTH = 3, MAX_FIELDS = 20 };

/* A key and a value for each level of tables, a function and a variable. A task that waits is in
 * a C function, which has LUA_MINSTACK slots, so its stack need not grow. */
enum { SLOTS = 2 * MAX_DEPTH + 3 };

struct printer {
  lua_State *L;
  struct bytes *to;
  int result;
};

static void put(struct printer *p, const char *text)
{
  p->result |= bytes_append_slice(p->to, slice_of(text));
}

/* --- values. These print the one at the top of the stack ---------------- */

static void put_string(struct printer *p)
{
  struct slice text;
  text.data = lua_tolstring(p->L, -1, &text.length);
  p->result |= quote_text(text, p->to);
}

static void put_scalar(struct printer *p)
{
  const int type = lua_type(p->L, -1);
  if (type == LUA_TSTRING)
    put_string(p);
  else if (type == LUA_TBOOLEAN)
    put(p, lua_toboolean(p->L, -1) ? "true" : "false");
  else if (lua_isinteger(p->L, -1))
    p->result |= bytes_format(p->to, "%lld", (long long)lua_tointeger(p->L, -1));
  else if (type == LUA_TNUMBER)
    p->result |= bytes_format(p->to, "%.14g", (double)lua_tonumber(p->L, -1));
  else
    put(p, lua_typename(p->L, type));
}

/* The key is below the top. It is left out if it is the next index of a list. */
static void put_key(struct printer *p, lua_Integer place)
{
  if (lua_isinteger(p->L, -2) && lua_tointeger(p->L, -2) == place)
    return;
  size_t length = 0;
  const char *name = lua_type(p->L, -2) == LUA_TSTRING ? lua_tolstring(p->L, -2, &length) : "";
  if (length > 0 && strspn(name, "abcdefghijklmnopqrstuvwxyz_") == length) {
    put(p, name);
  } else {
    lua_pushvalue(p->L, -2);
    put(p, "[");
    put_scalar(p);
    put(p, "]");
    lua_pop(p->L, 1);
  }
  put(p, " = ");
}

// NOLINTNEXTLINE(misc-no-recursion): MAX_DEPTH ends it
static void put_value(struct printer *p, int depth)
{
  if (!lua_istable(p->L, -1) || depth == MAX_DEPTH) {
    put_scalar(p);
    return;
  }
  lua_Integer count = 0;
  put(p, "{");
  for (lua_pushnil(p->L); lua_next(p->L, -2) != 0; lua_pop(p->L, 1)) // table key value
    if (++count <= MAX_FIELDS) {
      put(p, count > 1 ? ", " : "");
      put_key(p, count);
      put_value(p, depth + 1);
    }
  if (count > MAX_FIELDS)
    p->result |= bytes_format(p->to, ", and %lld more", (long long)count - MAX_FIELDS);
  put(p, "}");
}

int stacks_value(lua_State *L, struct bytes *to)
{
  struct printer p = {L, to, 0};
  if (!lua_checkstack(L, SLOTS))
    return -1;
  put_value(&p, 0);
  return p.result;
}

/* --- frames ------------------------------------------------------------- */

/* Whether the value at the top is a function, or a table with one, as a module is. */
static int is_code(lua_State *L)
{
  if (!lua_istable(L, -1))
    return lua_isfunction(L, -1);
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1))
    if (lua_isfunction(L, -1)) {
      lua_pop(L, 2);
      return 1;
    }
  return 0;
}

static void put_variable(struct printer *p, const char *kind, const char *name)
{
  p->result |= bytes_format(p->to, "    %s %s = ", kind, name);
  put_value(p, 0);
  put(p, "\n");
}

static int append_call(const char *indent, const lua_Debug *frame, struct bytes *to)
{
  return bytes_format(to, "%s%s:%d: in %s\n", indent, frame->short_src, frame->currentline,
                      frame->name != NULL ? frame->name : "a function");
}

int stacks_calls(lua_State *co, const char *indent, struct bytes *to)
{
  lua_Debug frame;
  int result = 0, count = 0;
  for (int level = 0; lua_getstack(co, level, &frame); level++) {
    (void)lua_getinfo(co, "Sln", &frame);
    if (frame.currentline < 0)
      continue;
    if (count++ == MAX_CALLS)
      return result | bytes_format(to, "%s..\n", indent);
    result |= append_call(indent, &frame, to);
  }
  return result;
}

static void put_frame(struct printer *p, lua_Debug *frame)
{
  const char *name;
  (void)lua_getinfo(p->L, "Slnf", frame); // function
  const int is_lua = frame->currentline >= 0;
  if (is_lua)
    p->result |= append_call("  ", frame, p->to);
  for (int i = 1; is_lua && (name = lua_getlocal(p->L, frame, i)) != NULL; i++) {
    if (name[0] != '(') /* Lua's own, such as the state of a loop */
      put_variable(p, "local", name);
    lua_pop(p->L, 1);
  }
  for (int i = 1; is_lua && (name = lua_getupvalue(p->L, -1, i)) != NULL; i++) {
    if (!is_code(p->L))
      put_variable(p, "upvalue", name);
    lua_pop(p->L, 1);
  }
  lua_pop(p->L, 1);
}

static int put_stack(lua_State *co, struct bytes *to)
{
  struct printer p = {co, to, 0};
  lua_Debug frame;
  if (!lua_checkstack(co, SLOTS))
    return -1;
  for (int level = 0; lua_getstack(co, level, &frame); level++) {
    if (level == MAX_FRAMES) {
      put(&p, "  ..\n");
      break;
    }
    put_frame(&p, &frame);
  }
  return p.result;
}

struct listing {
  struct bytes *to;
  int count;
  int result;
};

static void list_task(void *ctx, const struct task *t)
{
  struct listing *l = ctx;
  l->result |= bytes_format(l->to, "task %d%s\n", ++l->count,
                            t->kind == TASK_MESSAGE ? ", which handles a message" : "");
  l->result |= put_stack(t->co, l->to);
}

int stacks_of_waiting(struct node *n, struct bytes *to)
{
  struct listing l = {to, 0, 0};
  task_each_waiting(n, list_task, &l);
  return l.result;
}

int stacks_of_current(struct node *n, struct bytes *to)
{
  return n->current != NULL ? put_stack(n->current->co, to) : 0;
}
